# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The faults of a lab server that stays on: its disks, processes, links, memory and clock.

Each lasting fault is a line in the server's file ``sick``, so that ``heal`` can undo it.
"""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import re
import shlex
from collections.abc import Iterator, Sequence
from typing import Any

from machine import RefusedError, Running, read, run

FIFREEZE, FITHAW, LOOP_MAJOR = 0xC0045877, 0xC0045878, 7
SLOW_WRITES = 30
"""Per second."""
TABLE, FILLER = "inet pgha_sick", "lab-filler"
MOUNT = r"(/\w+)+"


class Sickness:
    """Those of one server.

    :param machine: None while it is off.
    """

    def __init__(self, directory: str, container: str, machine: Running | None) -> None:
        self._lab, self._name = os.path.split(directory)
        self._file, self._container, self._machine = os.path.join(directory, "sick"), container, machine

    @property
    def faults(self) -> list[list[str]]:
        """The words of each lasting fault."""
        return [shlex.split(line) for line in read(self._file).splitlines()]

    @property
    def prevents_boot(self) -> bool:
        """Whether a disk could not be mounted."""
        return any(words[:2] in (["disk", "hung"], ["disk", "failing"]) for words in self.faults)

    @property
    def _running(self) -> Running:
        if self._machine is None:
            raise RefusedError(f"{self._name} is off")
        return self._machine

    def _servers(self) -> dict[str, Any]:
        return {one["name"]: one for one in json.loads(read(self._lab, "lab.json"))["servers"]}

    def _must_be(self, kind: str) -> None:
        if self._servers()[self._name].get("kind", "container") != kind:
            raise RefusedError(f"this needs lab_kind: {kind}")

    def _shell(self, command: str) -> str:
        """Through standard input, so that no pattern matches the shell itself."""
        own = self._servers()[self._name]
        if own.get("kind") != "machine":
            return run("nsenter", f"--target={self._running.pid}", "--mount", "--pid", "--net", "sh", stdin=command)
        options = "-oBatchMode=yes", f"-oUserKnownHostsFile={self._lab}/known_hosts", f"-i{self._lab}/ssh/id_ed25519"
        return run("ssh", *options, f"root@{next(iter(own['addresses'].values()))}", "sh", stdin=command)

    def add_disk(self, mount: str, megabytes: int) -> None:
        """Move a directory of a container that is off to a file system of its own."""
        self._must_be("container")
        if self._machine is not None or not re.fullmatch(MOUNT, mount):
            raise RefusedError(f"{self._name} must be off, and the mount point a path such as /var")
        root, image = run("podman", "mount", self._container).strip(), f"/lab{mount.replace('/', '-')}.img"
        try:
            if not os.path.exists(root + image):
                os.makedirs(root + mount, exist_ok=True)
                options = "-q", "-text4", "-b4096", "-m0", "-Elazy_itable_init=0"
                run("mke2fs", *options, "-d", root + mount, root + image, f"{megabytes}M")
                with open(f"{root}/etc/fstab", "a", encoding="utf-8") as fstab:
                    fstab.write(f"{image} {mount} ext4 loop 0 0\n")
        finally:
            run("podman", "unmount", self._container)

    @contextlib.contextmanager
    def _disk(self, mount: str) -> Iterator[int]:
        """Open a disk of ``add-disk``. Any other file system may be the host's own."""
        root = f"/proc/{self._running.pid}/root"
        added = re.fullmatch(MOUNT, mount) and f".img {mount} ext4 loop" in read(root, "etc/fstab")
        if not added or os.major(os.stat(root + mount).st_dev) != LOOP_MAJOR:
            raise RefusedError(f"{mount} is not a disk that add-disk has given to {self._name}")
        descriptor = os.open(root + mount, os.O_RDONLY)
        try:
            yield descriptor
        finally:
            os.close(descriptor)

    @contextlib.contextmanager
    def thawing(self) -> Iterator[None]:
        """Thaw the hung disks after the block. A killed process that waits for one exits only then."""

        def thaw(descriptor: int) -> None:
            with contextlib.suppress(OSError):
                fcntl.ioctl(descriptor, FITHAW)

        with contextlib.ExitStack() as after:
            for mount in (words[2] for words in self.faults if words[:2] == ["disk", "hung"]):
                with contextlib.suppress(RefusedError):
                    after.callback(thaw, after.enter_context(self._disk(mount)))
            yield

    def _throttle(self, disk: int, writes: int) -> None:
        device, group = os.fstat(disk).st_dev, os.path.dirname(self._running.freezer()[0])
        path, limit = f"{group}/io.max", f"wiops={writes or 'max'}"
        if "/freezer/" in group:
            path, limit = f"{group.replace('/freezer/', '/blkio/')}/blkio.throttle.write_iops_device", str(writes)
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"{os.major(device)}:{os.minor(device)} {limit}")

    def _break_disk(self, how: str, mount: str) -> None:
        with self._disk(mount) as disk:
            if how == "hung":
                fcntl.ioctl(disk, FIFREEZE)
            elif how == "failing":
                self._shell(f"mount -o remount,abort {mount}")
            elif how == "slow":
                self._throttle(disk, SLOW_WRITES)
            else:
                filler = os.open(FILLER, os.O_WRONLY | os.O_CREAT, 0o600, dir_fd=disk)
                for size in (2**26, 2**20, 2**12):
                    with contextlib.suppress(OSError):
                        while True:
                            os.posix_fallocate(filler, os.fstat(filler).st_size, size)
                os.close(filler)

    def _drop(self, network: str, match: str) -> None:
        """Drop packets on arrival and departure. The host, with the clients and the BMCs, is not affected."""
        self._must_be("container")
        addresses = {name: one["addresses"].get(network) for name, one in self._servers().items()}
        if not addresses.pop(self._name):
            raise RefusedError(f"{self._name} has no network {network}")
        others, rules = ", ".join(filter(None, addresses.values())), [f"add table {TABLE}"]
        for way, side in (("input", "saddr"), ("output", "daddr")):
            rules.append(f"add chain {TABLE} {way} {{ type filter hook {way} priority -300; }}")
            rules.append(f"add rule {TABLE} {way} ip {side} {{ {others} }} {match} drop")
        self._shell(f"nft {shlex.quote('; '.join(rules))}")

    def _step_clock(self, seconds: int) -> None:
        self._must_be("machine")
        self._shell(f"date --set=@$(($(date +%s) + {seconds}))")

    def inject(self, words: Sequence[str]) -> bool:
        """Begin a fault; return whether the words name one."""
        match list(words):
            case ["disk", "full" | "hung" | "failing" | "slow" as how, mount]:
                self._break_disk(how, mount)
            case ["signal", "STOP" | "TERM" | "KILL" as name, pattern]:
                self._shell(f"pkill -{name} --oldest --full {shlex.quote(pattern)} || ! echo no process matches")
            case ["lose", percent, network] if percent.isdigit():
                self._drop(network, f"numgen random mod 100 lt {percent}")
            case ["lose", "large", network]:
                self._drop(network, "meta length gt 1400")
            case ["oom", pattern]:
                self._must_be("machine")
                victim = f"/proc/$(pgrep --oldest --full {shlex.quote(pattern)})/oom_score_adj"
                self._shell(f"echo 1000 > {victim} && echo f > /proc/sysrq-trigger")
            case ["clock", seconds] if re.fullmatch(r"[+-]\d+", seconds):
                self._step_clock(int(seconds))
            case _:
                return False
        with open(self._file, "a", encoding="utf-8") as file:
            file.write(shlex.join(words) + "\n")
        return True

    def _undo(self, words: Sequence[str]) -> None:
        match list(words):
            case ["disk", "full", mount]:
                with self._disk(mount) as disk, contextlib.suppress(FileNotFoundError):
                    os.unlink(FILLER, dir_fd=disk)
            case ["disk", "slow", mount]:
                with self._disk(mount) as disk:
                    self._throttle(disk, 0)
            case ["signal", "STOP", pattern]:
                self._shell(f"pkill -CONT --full {shlex.quote(pattern)} || true")
            case ["lose", _what, _network]:
                self._shell(f"nft 'add table {TABLE}; delete table {TABLE}'")
            case ["clock", seconds]:
                self._step_clock(-int(seconds))

    def heal(self) -> bool:
        """End all faults; return whether the server must boot again for that."""
        faults = self.faults
        with self.thawing():
            pass
        for words in faults if self._machine else ():
            self._undo(words)
        if faults:
            os.unlink(self._file)
        return any(words[:2] == ["disk", "failing"] for words in faults)
