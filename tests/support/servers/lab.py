# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls a lab from a test: power, cables, freezing, BMCs, and commands on its nodes."""

import json
import os
import re
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol

ROOT = Path("/var/lib/pgha-lab")
PATIENCE = "PGHA_TEST_PATIENCE"
"""The environment variable with a factor for all timeouts, for slow machines."""

POLL_SECONDS = 0.1
BOOT_SECONDS = 60.0
COMMAND_SECONDS = 60.0
CONNECT_SECONDS = 3
IDLE_SECONDS = 30

BOOT_MARK = "cut -d' ' -f22 /proc/1/stat"
"""The start time of a node's PID 1. The kernel's boot id is the host's, and so the same in all containers."""


def patient(seconds: float, environment: Mapping[str, str] | None = None) -> float:
    """Return a timeout scaled for this machine."""
    chosen = os.environ if environment is None else environment
    return seconds * float(chosen.get(PATIENCE) or 1)


def wait_until[Found](
    condition: Callable[[], Found],
    deadline: float,
    what: str,
    *,
    clock: Callable[[], float] = time.monotonic,
    pause: Callable[[float], None] = time.sleep,
) -> Found:
    """Wait until a condition returns a true value, and return that value.

    It pauses between two polls for as long as a poll takes, because constant polling would slow the nodes down.

    :param deadline: seconds, multiplied by PGHA_TEST_PATIENCE.
    :param what: the awaited condition, for the failure message.
    :raises AssertionError: the deadline has passed; the condition is polled once more after it.
    """
    allowed = patient(deadline)
    end = clock() + allowed
    while True:
        asked = clock()
        late = asked > end
        found = condition()
        if found:
            return found
        if late:
            raise AssertionError(f"not within {allowed:g} seconds: {what}; last seen: {found!r}")
        pause(max(POLL_SECONDS, clock() - asked))


def must_stay(condition: Callable[[], object], seconds: float, what: str) -> None:
    """Fail unless a condition holds for this many seconds. They are not scaled, because this is no timeout."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        assert condition(), f"no longer: {what}"
        time.sleep(1)


@dataclass(frozen=True)
class Answer:
    """The result of a command."""

    rc: int
    stdout: str
    stderr: str


class Runner(Protocol):
    """Runs a local command; a timeout gives exit status 124."""

    def __call__(self, argv: Sequence[str], *, timeout: float, stdin: str | None = None) -> Answer: ...


def run(argv: Sequence[str], *, timeout: float, stdin: str | None = None) -> Answer:
    """Run a command and wait for it."""
    try:
        done = subprocess.run(
            list(argv),
            capture_output=True,
            text=True,
            errors="replace",
            timeout=timeout,
            input=stdin or "",
            check=False,
        )
    except subprocess.TimeoutExpired:
        return Answer(124, "", f"no answer within {timeout:g} seconds")
    return Answer(done.returncode, done.stdout, done.stderr)


def replace_address(path: Path, old: str, new: str) -> None:
    """Replace an address in a file."""
    path.write_text(re.sub(rf"\b{re.escape(old)}\b", new, path.read_text(encoding="utf-8")), encoding="utf-8")


class LabError(Exception):
    """The lab itself has failed; this is not a test result."""


class Server:
    """One node of a lab."""

    def __init__(self, directory: Path, record: Mapping[str, Any], runner: Runner = run) -> None:
        self.directory = directory
        self.name: str = record["name"]
        self.addresses: Mapping[str, str] = record["addresses"]
        self.address: str = self.addresses.get("public") or next(iter(self.addresses.values()), "")
        self.bmc_address: str = record["bmc_address"]
        self.own_kernel: bool = record.get("kind") == "machine"
        self.runner = runner

    def __repr__(self) -> str:
        return f"Server({self.name})"

    def _do(self, program: str, *words: str) -> str:
        argv = [str(self.directory / program), self.name, *words]
        answer = self.runner(argv, timeout=patient(COMMAND_SECONDS))
        if answer.rc != 0:
            raise LabError(f"{' '.join(argv)}: {answer.stderr.strip() or answer.stdout.strip()}")
        return answer.stdout.strip()

    # Power

    def power_cut(self) -> None:
        """Cut the power. Returns when no process of the node runs any more."""
        self._do("server", "off")

    def power_on(self) -> None:
        """Power on. Returns when the node starts to boot; see :meth:`wait_booted`."""
        self._do("server", "on")

    def unplug(self) -> None:
        """Cut the power of the node and of its BMC."""
        self._do("server", "unplug")

    def plug_in(self) -> None:
        """Restore the power of both."""
        self._do("server", "plug-in")

    def shutdown(self) -> None:
        """Shut the operating system down cleanly, and wait until the node is off."""
        self._do("server", "set", "shutdown", "1")
        wait_until(lambda: not self.is_on(), BOOT_SECONDS, f"{self.name} shuts down")

    def status(self) -> frozenset[str]:
        """Return the state flags: ``on`` or ``off``, ``frozen``, ``cut:<network>``."""
        return frozenset(self._do("server", "status").split())

    def is_on(self) -> bool:
        """Return whether the node has power."""
        return "on" in self.status()

    def wait_booted(self, deadline: float = BOOT_SECONDS) -> None:
        """Wait until the node accepts SSH logins."""
        wait_until(lambda: self.ssh("true").rc == 0, deadline, f"{self.name} accepts SSH logins")

    # Freezing

    def freeze(self) -> None:
        """Freeze every process of the node; its network links stay up."""
        self._do("server", "freeze")

    def thaw(self) -> None:
        """Resume a frozen node."""
        self._do("server", "thaw")

    def stall(self, seconds: float) -> float:
        """Freeze the node for this many seconds; return the time measured."""
        return float(self._do("server", "stall", str(seconds)))

    def is_frozen(self) -> bool:
        """Return whether the node is frozen."""
        return "frozen" in self.status()

    # Sickness

    def add_disks(self, *mounts: str, megabytes: int = 8000) -> None:
        """Give these directories file systems of their own, which takes a boot."""
        self.power_cut()
        for mount in mounts:
            self._do("server", "add-disk", mount, str(megabytes))
        self.power_on()
        self.wait_booted()

    def published(self) -> dict[str, Any]:
        """Return what ``pgha status --json`` says on it; empty without a current state."""
        answer = self.ssh("pgha status --json", timeout=15)
        return dict(json.loads(answer.stdout)) if answer.rc == 0 else {}

    def sicken(self, *words: str) -> None:
        """Begin a fault, such as ``disk hung /var``."""
        self._do("server", *words)

    def heal(self) -> None:
        """End those faults."""
        self._do("server", "heal")

    # Cables

    def cut(self, network: str) -> None:
        """Cut the cable to a network. It stays cut across a power cycle."""
        self._do("server", "cut", network)

    def restore(self, network: str) -> None:
        """Reconnect a cable; addresses and routes are unchanged."""
        self._do("server", "plug", network)

    def cuts(self) -> frozenset[str]:
        """Return the networks whose cable is cut."""
        return frozenset(word.removeprefix("cut:") for word in self.status() if word.startswith("cut:"))

    # The BMC

    def bmc_stop(self) -> None:
        """Stop the BMC; its port is closed."""
        self._do("bmc", "stop")

    def bmc_hang(self) -> None:
        """Make the BMC drop requests."""
        self._do("bmc", "hang")

    def bmc_refuse(self) -> None:
        """Make the BMC respond but refuse power commands."""
        self._do("bmc", "refuse")

    def bmc_blind(self) -> None:
        """Make the BMC fail both power queries and power commands."""
        self._do("bmc", "blind")

    def bmc_lie(self) -> None:
        """Make the BMC report success for commands that it does not execute."""
        self._do("bmc", "lie")

    def bmc_start(self) -> None:
        """Restore the BMC after any of these faults."""
        self._do("bmc", "start")

    def readdress(self, network: str, address: str) -> None:
        """Give the node another address in a network, until it boots."""
        old = self.addresses[network]
        place = f"$(ip -o address show to {old} | cut -d' ' -f2)"
        script = (
            # As on a real Debian host. Otherwise a VIP that is removed can take the new address with it.
            "sysctl net.ipv4.conf.all.promote_secondaries=1;"
            f" device={place}; route=$(ip route show default); ip address delete {old}/24 dev $device;"
            f" ip address add {address}/24 dev $device; ip route replace $route"
        )
        later = "systemd-run --on-active=1 --timer-property=AccuracySec=1ms"
        self.must(f"{later} sh -c {shlex.quote(script.replace('$', '$$'))}")
        for name in ("known_hosts", "lab.json"):
            replace_address(self.directory / name, old, address)
        self.addresses = {**self.addresses, network: address}
        self.address = address if self.address == old else self.address
        wait_until(lambda: self.ssh("true", network=network).rc == 0, 60, f"{self.name} answers on {address}")

    # Commands

    @property
    def _container(self) -> str:
        return f"pgha-{self.directory.name}-{self.name}"

    def console(self, command: str) -> Answer:
        """Run a command on the node's console, which needs no network."""
        return self.runner(["podman", "exec", self._container, "sh", "-c", command], timeout=patient(COMMAND_SECONDS))

    def install_build(self, build: Path, prefix: str) -> None:
        """Copy a build of PostgreSQL to a prefix. It finds its time zones at the path where it was installed."""
        copied = self.runner(["podman", "cp", str(build), f"{self._container}:{prefix}"], timeout=patient(300))
        assert copied.rc == 0, copied.stderr
        self.must(f"mkdir -p {build.parent} && ln -sfn {prefix} {build}")

    def ssh(
        self, command: str, *, timeout: float = COMMAND_SECONDS, network: str = "management", stdin: str | None = None
    ) -> Answer:
        """Run a command on the node as root. The exit status is 255 if it is unreachable and 124 on timeout.

        :param network: the network to use; choose another one if its cable is cut.
        """
        options = {
            "BatchMode": "yes",
            "ConnectTimeout": f"{patient(CONNECT_SECONDS):.0f}",
            # A login costs more than most commands. A connection that a fault has cut ends within six seconds.
            "ControlMaster": "auto",
            "ControlPath": str(self.directory / "ssh" / "%h"),
            "ControlPersist": f"{IDLE_SECONDS}",
            "IdentitiesOnly": "yes",
            "ServerAliveInterval": "2",
            "ServerAliveCountMax": "3",
            "StrictHostKeyChecking": "yes",
            "UserKnownHostsFile": str(self.directory / "known_hosts"),
        }
        argv = ["ssh", "-i", str(self.directory / "ssh" / "id_ed25519")]
        argv += [word for key, value in options.items() for word in ("-o", f"{key}={value}")]
        argv += [f"root@{self.addresses.get(network, self.address)}", command]
        return self.runner(argv, timeout=patient(timeout), stdin=stdin)

    def must(self, command: str, *, timeout: float = COMMAND_SECONDS, network: str = "management") -> str:
        """Run a command that must succeed on the node, and return its output."""
        answer = self.ssh(command, timeout=timeout, network=network)
        assert answer.rc == 0, f"{self.name}: {command}: exit status {answer.rc}: {answer.stderr.strip()}"
        return answer.stdout.strip()

    def install(self, packages: str) -> None:
        """Install Debian packages that only a test needs."""
        apt = "DEBIAN_FRONTEND=noninteractive apt-get -qq"
        self.must(f"{apt} update && {apt} install --no-install-recommends {packages}", timeout=300)


class Lab:
    """The nodes of a lab by name: ``Lab("demo")["n1"].power_cut()``."""

    def __init__(self, name: str, root: Path = ROOT, runner: Runner = run) -> None:
        self.name = name
        self.directory = root / name
        try:
            self.record = json.loads((self.directory / "lab.json").read_text(encoding="utf-8"))
        except FileNotFoundError as missing:
            raise LabError(f"there is no lab {name} on this machine; tests/lab.yml makes it") from missing
        self.servers = {record["name"]: Server(self.directory, record, runner) for record in self.record["servers"]}

    def __getitem__(self, name: str) -> Server:
        return self.servers[name]

    def __iter__(self) -> Iterator[Server]:
        return iter(self.servers.values())

    @property
    def release(self) -> str:
        """The Debian release of the nodes."""
        return str(self.record["release"])

    def heal(self) -> None:
        """Undo any remaining faults: every node thawed, connected, powered on, and with a working BMC."""
        for server in self:
            server.bmc_start()
            if server.is_frozen():
                server.thaw()
            for network in server.cuts():
                server.restore(network)
            server.power_on()
        for server in self:
            server.wait_booted()
