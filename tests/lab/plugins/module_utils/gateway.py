# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All I/O on the lab host: claims, containers, addresses and BMCs."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import os
import shutil
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import ParseError
from ansible_collections.pgha.cluster.plugins.module_utils.common.files import file_lock, write_atomically
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner, output_of

from . import parse
from .model import Lab, lab_of
from .plan import Observed, Step

CLAIM = "lab.json"
LOCKS = Path("/run/lock")
TUN = Path("/dev/net/tun")
INTERFACES = Path("/sys/class/net")
QUERY_SECONDS = 60.0
STEP_SECONDS = 120.0


class Claims:
    """The claim files of all labs on this host: ``<directory>/<lab>/lab.json``."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def lock(self) -> contextlib.AbstractContextManager[None]:
        """Serialise claims, so that two labs created concurrently cannot take the same subnet."""
        return file_lock(LOCKS / "pgha-lab-claims.lock")

    def all(self) -> list[Lab]:
        """Return every lab that has claimed a name and subnets."""
        return [lab for path in sorted(self.root.glob(f"*/{CLAIM}")) if (lab := self.read(path.parent.name))]

    def read(self, name: str) -> Lab | None:
        """Return a lab's claim."""
        path = self.root / name / CLAIM
        try:
            return lab_of(json.loads(path.read_text(encoding="utf-8")))
        except (FileNotFoundError, NotADirectoryError):
            return None
        except (ValueError, KeyError, TypeError) as error:
            raise ParseError("Invalid lab claim file.", where=str(path), said=repr(error)) from error

    def write(self, lab: Lab) -> None:
        """Write a claim atomically."""
        path = Path(lab.directory) / CLAIM
        path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        write_atomically(path, json.dumps(lab.as_claim(), indent=2) + "\n", 0o644)

    def release(self, directory: Path) -> None:
        """Remove a lab's directory, which frees its name and subnets. The last lab also removes the root."""
        with self.lock():
            if directory.exists():
                shutil.rmtree(directory)
            with contextlib.suppress(FileNotFoundError):
                if not any(self.root.iterdir()):
                    self.root.rmdir()


class Host:
    """The host that runs the labs."""

    def __init__(self, runner: Runner) -> None:
        self.runner = runner

    def is_root(self) -> bool:
        """Return whether the module runs as root."""
        return os.geteuid() == 0

    def routes(self) -> list[ipaddress.IPv4Network]:
        """Return the subnets that this host has routes to."""
        return parse.routes(Path("/proc/net/route").read_text(encoding="utf-8"))

    def podman_networks(self) -> dict[str, list[ipaddress.IPv4Network]]:
        """Return the subnets of podman's networks. One without a running container has no route, but is taken."""
        if not shutil.which("podman"):
            return {}
        argv = ["podman", "network", "ls", "--format", "json"]
        output = output_of(argv, "podman does not work on this host.", timeout=QUERY_SECONDS, runner=self.runner)
        return parse.podman_networks(output)

    def has_namespaces(self) -> bool:
        """Return whether the kernel allows network and PID namespaces, which containers need."""
        return self.runner(["unshare", "--net", "--pid", "--fork", "true"], timeout=QUERY_SECONDS).rc == 0

    def has_tap_devices(self) -> bool:
        """Return whether TAP devices are available, which User Mode Linux needs for networking."""
        return TUN.exists()

    def free_mebibytes(self, directory: str) -> int:
        """Return the free space where a directory is or will be."""
        path = Path(directory)
        while not path.exists():
            path = path.parent
        status = os.statvfs(path)
        return status.f_bavail * status.f_frsize // 2**20

    def runtime(self) -> str:
        """Return the container runtime that works here: crun does not support hybrid cgroups."""
        return "runc" if Path("/sys/fs/cgroup/unified").exists() else "crun"


class LabGateway:
    """One lab on this host."""

    def __init__(self, lab: Lab, runner: Runner) -> None:
        self.lab = lab
        self.runner = runner

    def _output(self, *argv: str) -> str:
        return output_of(argv, f"{argv[0]} failed.", timeout=QUERY_SECONDS, runner=self.runner)

    def _statuses(self, program: str) -> dict[str, str]:
        """Run a lab program's ``status`` for every server that already has a directory."""
        path = Path(self.lab.directory) / program
        if not path.exists():
            return {}
        names = [server.name for server in self.lab.servers if (path.parent / server.name).is_dir()]
        return {name: self._output(str(path), name, "status").strip() for name in names}

    def observe(self) -> Observed:
        """Collect the current state of the lab."""
        label = f"label=pgha.lab={self.lab.name}"
        listing = "[]"
        if shutil.which("podman"):
            listing = self._output("podman", "ps", "--all", "--filter", label, "--format", "json")
        device = self.lab.bmc_interface
        exists = (INTERFACES / device).exists()
        return Observed(
            containers={container.name: container for container in parse.containers(listing)},
            bmc_addresses=frozenset(parse.addresses(self._output("ip", "-j", "address", "show", "dev", device)))
            if exists
            else None,
            power={name: tuple(status.split()) for name, status in self._statuses("server").items()},
            bmc=self._statuses("bmc"),
        )

    def store_id(self, server: str, container_id: str) -> None:
        """Store a server's container ID, by which the program ``server`` recognises its processes."""
        path = Path(self.lab.directory) / server / "container_id"
        if not (path.exists() and path.read_text(encoding="utf-8") == container_id):
            path.write_text(container_id, encoding="utf-8")

    def store_ids(self, observed: Observed) -> None:
        """Store the container IDs of all servers, in case an earlier run was interrupted."""
        for server in self.lab.servers:
            container = observed.containers.get(self.lab.container(server))
            if container:
                self.store_id(server.name, container.id)

    def apply(self, step: Step) -> None:
        """Run one step."""
        advice = "fix the reported error and run this again, which completes a partial lab"
        failure = f"Could not {step.title} in the lab {self.lab.name}."
        output = output_of(step.argv, failure, timeout=STEP_SECONDS, runner=self.runner, next_step=advice)
        if step.creates:
            self.store_id(step.server, output.strip())

    def apply_all(self, steps: Sequence[Step]) -> None:
        """Run the host's steps first, then those of the servers in parallel."""
        self._apply_server(steps, server="")
        with ThreadPoolExecutor(max_workers=4) as pool:
            servers = dict.fromkeys(step.server for step in steps if step.server)
            pending = [pool.submit(self._apply_server, steps, server) for server in servers]
        for done in pending:
            done.result()

    def _apply_server(self, steps: Sequence[Step], server: str) -> None:
        for step in steps:
            if step.server == server:
                self.apply(step)
