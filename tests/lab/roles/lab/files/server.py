# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls the power, the network cables and the health of one lab server.

``server NAME on | off | reset | status``          power control; ``off`` is a power cut, not a shutdown
``server NAME unplug | plug-in``                   a power cut that takes the BMC with it, and its end
``server NAME freeze | thaw``                      suspend or resume every process of the server
``server NAME stall SECONDS``                      suspend them for this long, and print how long it really was
``server NAME cut NETWORK | plug NETWORK``         disconnect or reconnect a network cable
``server NAME add-disk MOUNT MEGABYTES``           give a container that is off a file system for the next command
``server NAME disk full|hung|failing|slow MOUNT``  make that disk sick
``server NAME signal STOP|TERM|KILL PATTERN``      signal the oldest process whose command line matches
``server NAME lose PERCENT|large NETWORK``         drop packets from and to the other servers
``server NAME oom PATTERN | clock +|-SECONDS``     on a machine: have the OOM killer take a process, or step the clock
``server NAME heal``                               end the faults of the last four
``server NAME get power``, ``set power 0|1``, ``set reset 1``, ``set shutdown 1``: how ipmi_sim calls this program

It is installed in the lab's directory and finds the servers there. Fence agents wait for it, so it must start within
milliseconds: it imports only fast standard modules and reads the kernel's state instead of asking podman.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import re
import select
import signal
import sys
import time
from collections.abc import Iterator, Sequence

from machine import RefusedError, Running, host_index, read, run
from sickness import Sickness

LAB = os.path.dirname(os.path.realpath(__file__))
LAB_NAME = os.path.basename(LAB)
EXIT_SECONDS = 10.0
FREEZE_SECONDS = 10.0
SHUTDOWN_SIGNAL = signal.SIGRTMIN + 4
"""systemd as PID 1 treats this like the ACPI power button."""


def write(path: str, text: str) -> None:
    """Replace the content of a file."""
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


class Server:
    """One lab server with its files."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.directory = os.path.join(LAB, name)
        self.container = f"pgha-{LAB_NAME}-{name}"
        if not re.fullmatch(r"[A-Za-z][A-Za-z0-9.-]*", name) or not os.path.isdir(self.directory):
            raise RefusedError(f"the lab {LAB_NAME} has no server {name}")

    @contextlib.contextmanager
    def lock(self, what: str = "power") -> Iterator[int]:
        """Serialise power commands. If "off" overtook "on", a server believed to be off would be running."""
        descriptor = os.open(os.path.join(self.directory, f"{what}.lock"), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX)
            yield descriptor
        finally:
            os.close(descriptor)

    def running(self) -> Running | None:
        """Return the server's init process, or None if it is off."""
        text, container_id = read(self.directory, "pid"), read(self.directory, "container_id")
        if not text or not container_id:
            return None
        try:
            pid = int(text)
            pidfd = os.pidfd_open(pid)
        except (ValueError, ProcessLookupError):
            return None
        if f"libpod-{container_id}" not in read(f"/proc/{pid}/cgroup") or select.select([pidfd], [], [], 0)[0]:
            os.close(pidfd)
            return None
        return Running(pid, pidfd, container_id)

    @property
    def sickness(self) -> Sickness:
        """Its faults other than those of power and cables."""
        return Sickness(self.directory, self.container, self.running())

    def heal(self) -> None:
        """End those."""
        stuck_in_boot = self.sickness.prevents_boot and self.is_frozen()
        if self.sickness.heal() or stuck_in_boot:
            self.off()
            self.start()

    def starting(self) -> bool:
        """Return whether a start is in progress. The starting process holds this lock until it exits."""
        with open(os.path.join(self.directory, "starting.lock"), "a", encoding="utf-8") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except OSError as busy:
                if busy.errno != errno.EWOULDBLOCK:
                    raise
                return True
        return False

    def is_on(self) -> bool:
        """A server that is being started counts as on: it may write at any moment."""
        return self.starting() or self.running() is not None

    def fault_handles(self, what: str, value: str) -> bool:
        """Apply the BMC's fault mode (see the program bmc); return whether that has handled the request."""
        mode = read(self.directory, "bmc", "mode")
        if mode in ("refuse", "blind"):
            raise RefusedError(f"the BMC of {self.name} refuses the command")
        if mode == "lie" and what == "power":
            write(os.path.join(self.directory, "bmc", "claimed"), value)
        return mode == "lie"

    def off(self) -> None:
        """Cut the power. The networks go down first, the clients' last, because a dead server sends no FIN or RST."""
        machine = self.running()
        if machine is None:
            return
        downs = "".join(f"link set dev {name} down\n" for name in reversed(machine.interfaces()))
        machine.inside("ip", "-batch", "-", stdin=downs)
        freezer, _frozen, thawed = machine.freezer()
        with self.sickness.thawing():
            signal.pidfd_send_signal(machine.pidfd, signal.SIGKILL)
        # A frozen process exits only once it is thawed.
        with contextlib.suppress(FileNotFoundError):
            write(freezer, thawed)
        if not machine.exited(EXIT_SECONDS):
            raise RefusedError(f"{self.name} did not stop within {EXIT_SECONDS:g} seconds")

    def start(self) -> None:
        """Start the container and wait for it. A cut cable stays cut, and with a hung or failing disk the boot hangs.

        podman gives every interface a default route; all but the one on the first are removed.
        """
        if self.running() is not None:
            return
        self.clean_up()
        run("podman", "start", self.container)
        if self.sickness.prevents_boot:
            self.freeze(True)
        for network in self.cut_networks():
            self.cut(network)
        self.pin_bridges()
        machine = self.must_run()
        flushes = [f"route flush exact default dev {name}\n" for name in sorted(machine.interfaces())[1:]]
        machine.inside("ip", "-batch", "-", stdin="".join(flushes))

    def clean_up(self) -> None:
        """Make podman notice that the server is off.

        Right after a power cut podman may still consider it running, or keep its network namespace. A start would then
        do nothing, or reuse that namespace with all links down.
        """
        deadline = time.monotonic() + EXIT_SECONDS
        while True:
            try:
                run("podman", "container", "cleanup", self.container)
            except RefusedError:
                if time.monotonic() > deadline:
                    raise
            else:
                return

    def start_in_background(self) -> None:
        """Start the server in the background, as a BMC does. The child inherits the caller's lock."""
        with self.lock("starting"):
            if os.fork() != 0:
                return
            os.setsid()
            null = os.open(os.devnull, os.O_RDWR)
            log = os.open(os.path.join(self.directory, "power.log"), os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
            for descriptor, target in ((null, 0), (log, 1), (log, 2)):
                os.dup2(descriptor, target)
            try:
                self.start()
            except RefusedError as reason:
                print(reason, flush=True)
            finally:
                os._exit(0)

    def shut_down(self) -> None:
        """Ask the operating system to power off, as the ACPI button does."""
        machine = self.running()
        if machine is not None:
            signal.pidfd_send_signal(machine.pidfd, SHUTDOWN_SIGNAL)

    def freeze(self, frozen: bool) -> None:
        """Suspend or resume every process."""
        machine = self.must_run()
        path, freeze, thaw = machine.freezer()
        wanted = freeze if frozen else thaw
        write(path, wanted)
        deadline = time.monotonic() + FREEZE_SECONDS
        while read(path) != wanted:
            if time.monotonic() > deadline:
                raise RefusedError(f"{self.name} is still {read(path)}")
            time.sleep(0.01)

    def stall(self, seconds: float) -> float:
        """Suspend every process for a time; return the time measured.

        It counts from the request. Most processes stop at once, but one that waits for the disk can take seconds.
        """
        path, freeze, thaw = self.must_run().freezer()
        with contextlib.suppress(PermissionError):
            os.setpriority(os.PRIO_PROCESS, 0, -20)
        began = time.monotonic()
        try:
            write(path, freeze)
            time.sleep(seconds)
        finally:
            try:
                write(path, thaw)
            except OSError as error:
                # The cgroup of a server that was fenced meanwhile is gone, or being removed.
                if error.errno not in (errno.ENOENT, errno.ENODEV):
                    raise
        return time.monotonic() - began

    def is_frozen(self) -> bool:
        """Return whether the server is frozen."""
        machine = self.running()
        if machine is None:
            return False
        path, frozen, _thawed = machine.freezer()
        return read(path) == frozen

    def must_run(self) -> Running:
        """Return the running server, or raise RefusedError."""
        machine = self.running()
        if machine is None:
            raise RefusedError(f"{self.name} is off")
        return machine

    def cut_networks(self) -> list[str]:
        """Return the networks whose cable is pulled."""
        return sorted(os.listdir(os.path.join(self.directory, "cut")))

    def cable(self, network: str) -> str:
        """Return the host side of a veth pair. Taking it down looks like a pulled cable to the server."""
        interface = read(self.directory, "interfaces", network)
        if not interface:
            raise RefusedError(f"{self.name} has no network {network}")
        index = host_index(self.must_run().inside("ip", "-o", "link", "show", "dev", interface))
        for name in os.listdir("/sys/class/net"):
            if read("/sys/class/net", name, "ifindex") == str(index):
                return name
        raise RefusedError(f"the cable of {self.name} to {network} is gone")

    def pin_bridges(self) -> None:
        """Pin the MAC addresses of the networks' bridges.

        By default a bridge takes the lowest address of its ports, so stopping one server can change it. The other
        servers would then reach neither fence devices nor clients until their ARP entry expires after half a minute.
        Real switches and gateways do not behave like that.
        """
        for network in os.listdir(os.path.join(self.directory, "interfaces")):
            bridge = os.path.basename(os.path.realpath(os.path.join("/sys/class/net", self.cable(network), "master")))
            run("ip", "link", "set", "dev", bridge, "address", read("/sys/class/net", bridge, "address"))

    def cut(self, network: str) -> None:
        """Pull a cable: no carrier inside, while addresses and routes stay as they are."""
        run("ip", "link", "set", "dev", self.cable(network), "down")
        with open(os.path.join(self.directory, "cut", network), "w", encoding="utf-8"):
            pass

    def plug(self, network: str) -> None:
        """Reconnect a cable."""
        with contextlib.suppress(FileNotFoundError):
            os.unlink(os.path.join(self.directory, "cut", network))
        if self.running() is not None:
            run("ip", "link", "set", "dev", self.cable(network), "up")


def power(server: Server, wanted: str) -> None:
    """Carry out a power command."""
    with server.lock():
        if wanted in ("off", "reset"):
            server.off()
        if wanted in ("press", "reset"):
            server.start_in_background()
        if wanted == "on":
            with server.lock("starting"):
                server.start()
        if wanted == "shutdown":
            server.shut_down()


def mains(server: Server, *, connected: bool) -> None:
    """Cut or restore the power of a server and its BMC. The BMC goes first, so it never reports the power as off."""
    run(os.path.join(LAB, "bmc"), server.name, "start" if connected else "stop")
    power(server, "on" if connected else "off")


def describe(server: Server) -> str:
    """Return one line on the state of a server."""
    words = ["on" if server.is_on() else "off"]
    if server.is_frozen():
        words.append("frozen")
    if read(server.directory, "sick"):
        words.append("sick")
    words += [f"cut:{network}" for network in server.cut_networks()]
    return " ".join(words)


def change_health(server: Server, words: Sequence[str]) -> None:
    """Run one of the other commands."""
    match list(words):
        case ["add-disk", mount, megabytes] if megabytes.isdigit():
            server.sickness.add_disk(mount, int(megabytes))
        case ["heal"]:
            server.heal()
        case _ if not server.sickness.inject(words):
            raise RefusedError(f"unknown command: {' '.join(words)}\n\n{__doc__}")


def dispatch(server: Server, words: Sequence[str]) -> None:
    """Run one command. ipmi_sim reads the result from standard output."""
    match list(words):
        case ["get", "power"] if read(server.directory, "bmc", "mode") == "blind":
            raise RefusedError(f"the BMC of {server.name} cannot read the power state")
        case ["get", "power"]:
            print(f"power:{read(server.directory, 'bmc', 'claimed') or int(server.is_on())}")
        case ["set", what, value] if server.fault_handles(what, value):
            pass
        case ["set", "power", level] if level in ("0", "1"):
            power(server, "press" if level == "1" else "off")
        case ["set", "reset" | "shutdown" as wanted, "1"]:
            power(server, wanted)
        case ["on" | "off" | "reset" as wanted]:
            power(server, wanted)
        case ["unplug" | "plug-in" as wanted]:
            mains(server, connected=wanted == "plug-in")
        case ["status"]:
            print(describe(server))
        case ["freeze" | "thaw" as wanted]:
            with server.lock():
                server.freeze(wanted == "freeze")
        case ["stall", seconds] if re.fullmatch(r"\d+(\.\d+)?", seconds):
            print(f"{server.stall(float(seconds)):.2f}")
        case ["cut" | "plug" as wanted, network]:
            with server.lock():
                (server.cut if wanted == "cut" else server.plug)(network)
        case _:
            with server.lock():
                change_health(server, words)


def main(arguments: Sequence[str]) -> int:
    """Run one command. ipmi_sim treats any output on standard error as an error message."""
    if not arguments:
        print(__doc__)
        return 2
    try:
        dispatch(Server(arguments[0]), arguments[1:])
    except RefusedError as reason:
        print(reason, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
