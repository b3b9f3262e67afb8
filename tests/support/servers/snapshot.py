# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the disks of a running lab, and puts them back. To the cluster, a restore is a power cut of all servers."""

import contextlib
import shutil
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .lab import Lab, LabError, Runner, Server, patient, run, wait_until

COPY_SECONDS = 600.0
# -X: overlayfs marks a replaced directory with an extended attribute. --modify-window=-1: compare nanoseconds too.
RSYNC = ("rsync", "-aHX", "--numeric-ids", "--delete", "--modify-window=-1")
FILES_VANISHED = 24
URGENT = ("nice", "-n", "-20")
PACKAGED = ("--exclude=/usr", "--exclude=/var/lib/dpkg")
CONTROLLER_FILES = ("secrets.yml", "*-ca.crt")
"""The controller's state about a cluster, beside its inventory. The deploy record is on the servers."""


def can_save(lab: Lab) -> bool:
    """Return whether all servers are containers. A server with its own kernel keeps data in its own page cache."""
    return not any(server.own_kernel for server in lab)


def _copy_controller_files(source: Path, target: Path) -> None:
    for pattern in CONTROLLER_FILES:
        for path in source.glob(pattern):
            shutil.copy2(path, target)


class Snapshot:
    """The one saved state of a lab. It is stored in the lab's directory, and removed with the lab.

    :ivar controller: the directory with the secrets file.
    """

    def __init__(self, lab: Lab, controller: Path, runner: Runner = run) -> None:
        if not can_save(lab):
            raise LabError(f"the lab {lab.name} has servers with their own kernel, which cannot be saved")
        self.lab = lab
        self.controller = controller
        self.runner = runner
        self.directory = lab.directory / ".snapshot"
        self.layers: dict[str, Path] = {}

    def save(self) -> None:
        """Save all servers as of one moment. They are frozen only briefly. No deploy may be running."""
        self.layers = {}
        layers = self._layers(self.lab)
        self.directory.mkdir(mode=0o700, exist_ok=True)

        def ends(server: Server) -> tuple[str, str]:
            return f"{layers[server.name]}/", f"{self.directory / server.name}/"

        self._on_all(lambda server: self._must(*RSYNC, *ends(server), harmless=(FILES_VANISHED,)))
        # The freeze should be shorter than the failure tolerance. Most files are packaged, and those do not change.
        with self._frozen():
            self._on_all(lambda server: self._must(*URGENT, *RSYNC, *PACKAGED, *ends(server)))
        _copy_controller_files(self.controller, self.directory)
        self.layers = layers

    def fits(self, lab: Lab) -> bool:
        """Return whether the lab, as it is now, has exactly the containers that were saved."""
        return self.layers == self._layers(lab)

    def restore(self) -> None:
        """Put the saved state back, and undo all faults. Returns when the servers accept logins."""
        if not self.layers:
            raise LabError(f"the lab {self.lab.name} has not been saved")
        # With their BMCs, through which a fence agent could power a server on again.
        self._on_all(Server.unplug)
        self._on_all(self._put_back)
        _copy_controller_files(self.directory, self.controller)
        self._on_all(Server.bmc_start)
        for server in self.lab:
            for network in server.cuts():
                server.restore(network)
        # All at once: a node that boots alone may fence its peer.
        self._on_all(Server.power_on)
        self._on_all(Server.wait_booted)

    def _put_back(self, server: Server) -> None:
        def unmounted() -> bool:
            # podman takes a moment to notice a power cut, and a mounted overlay must not be changed from below.
            self.runner(["podman", "container", "cleanup", self._container(server)], timeout=patient(60))
            return f"upperdir={self.layers[server.name]}" not in Path("/proc/mounts").read_text(encoding="utf-8")

        wait_until(unmounted, 30, f"the disk of {server.name} is unmounted")
        self._must(*RSYNC, f"{self.directory / server.name}/", f"{self.layers[server.name]}/")

    @contextlib.contextmanager
    def _frozen(self) -> Iterator[None]:
        try:
            self._on_all(Server.freeze)
            yield
        finally:
            self._on_all(lambda server: server.is_frozen() and server.thaw())

    def _on_all(self, action: Callable[[Server], object]) -> None:
        with ThreadPoolExecutor(len(self.lab.servers)) as pool:
            list(pool.map(action, self.lab))

    def _container(self, server: Server) -> str:
        return f"pgha-{self.lab.name}-{server.name}"

    def _layers(self, lab: Lab) -> dict[str, Path]:
        """Return each server's writable layer, which holds everything that differs from its image."""
        inspect = ("podman", "container", "inspect", "--format", "{{.GraphDriver.Data.UpperDir}}")
        found = self._must(*inspect, *map(self._container, lab)).splitlines()
        # Anything else must never become the target of rsync --delete.
        if not all(line.startswith("/") and line.endswith("/diff") for line in found):
            raise LabError(f"the lab {lab.name} cannot be saved: podman does not use the storage driver overlay")
        return dict(zip(lab.servers, map(Path, found), strict=True))

    def _must(self, *argv: str, harmless: tuple[int, ...] = ()) -> str:
        answer = self.runner(argv, timeout=patient(COPY_SECONDS))
        if answer.rc not in (0, *harmless):
            raise LabError(f"{' '.join(argv)}: exit status {answer.rc}: {answer.stderr.strip()}")
        return answer.stdout
