# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the state and metadata of DRBD on this node.

Nothing here overwrites data by force. ``create-md`` runs without ``--force``, so drbdmeta's own check for a file system
backs ours up; without a terminal, its confirmation prompt counts as declined.
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from pathlib import Path
from shutil import which

from ...common.errors import PghaError
from ...common.runner import Completed, Runner
from ...common.wait import poll_until
from ..block import Block
from ..device import Device
from ..shared_disk.model import label_of
from ..shared_disk.parse import HEAD, head
from . import parse
from .model import Generations, Resource, Verified

PROC = Path("/proc/drbd")
PEER_TIMEOUT_SECONDS = 600.0
# The device has no connection configured, so there is nothing to disconnect.
_NO_CONNECTION = "(162)"
_NOT_CONFIGURED = ("(158)", "(127)", "No such resource", "unknown resource")
METADATA = "drbd"
"""The signature type that ``wipefs`` reports for DRBD metadata."""


class Gateway:
    """One DRBD resource on this node."""

    def __init__(self, run: Runner, name: str, proc: Path = PROC, pause: Callable[[float], None] = time.sleep) -> None:
        self._run = run
        self._pause = pause
        self._proc = proc
        self.name = name

    def loaded_version(self) -> str:
        """The version of the kernel module; empty if it is not loaded."""
        try:
            return parse.parse_version(self._proc.read_text(encoding="ascii", errors="replace"))
        except OSError:
            return ""

    def available_version(self) -> str:
        """The version of the module that this kernel could load; empty when it has none."""
        if which("modinfo") is None:
            return ""  # a container, without modules of its own
        done = self._run(["modinfo", "--field", "version", "drbd"], timeout=30)
        return done.stdout.strip() if done.rc == 0 else ""

    def resources(self) -> tuple[str, ...]:
        """The configured resources; none if DRBD is not installed yet."""
        if which("drbdadm") is None:
            return ()
        return tuple(self._must(["drbdadm", "sh-resources"]).stdout.split())

    def disk_of(self, resource: str) -> str:
        """The backing device of a resource on this node."""
        return self._must(["drbdadm", "sh-ll-dev", resource]).stdout.strip()

    def minor(self) -> int:
        """The minor number of the resource's device."""
        output = self._must(["drbdadm", "sh-minor", self.name]).stdout.strip()
        if not output.isdigit():
            raise PghaError(f"{self.name} does not have exactly one device.", ran=["drbdadm", "sh-minor"], said=output)
        return int(output)

    def status(self) -> Resource | None:
        """The state of the resource in the kernel; None if it is not up."""
        version = self.loaded_version()
        if not version:
            return None
        if version.startswith("8."):
            return parse.parse_proc(self._proc.read_text(encoding="ascii", errors="replace"), self.minor())
        argv = ["drbdsetup", "status", self.name, "--json", "--statistics"]
        done = self._run(argv, timeout=30)
        if done.rc != 0 and any(word in done.stderr + done.stdout for word in _NOT_CONFIGURED):
            return None
        self._check(done, argv)
        return parse.parse_status(done.stdout, self.name)

    def generations(self) -> Generations | None:
        """The generation identifiers of this node's data; None if the device has no metadata of this resource."""
        done = self._run(["drbdadm", "get-gi", self.name], timeout=30)
        return parse.parse_generations(done.stdout) if done.rc == 0 and done.stdout.strip() else None

    def data_end(self) -> int | None:
        """The offset in bytes at which the internal metadata begins; None if unknown."""
        kernel = Path(f"/sys/class/block/drbd{self.minor()}/size")
        if self.status() is not None and kernel.exists():
            return int(kernel.read_text(encoding="ascii")) * 512 or None
        done = self._run(["drbdadm", "dump-md", self.name], timeout=60)
        return parse.parse_data_end(done.stdout) if done.rc == 0 else None

    def split_brain_seen(self, minor: int) -> float | None:
        """When the kernel last detected a split brain, as a Unix time; None if the journal has no such entry."""
        argv = ["journalctl", "--dmesg", "--quiet", "--output=json", "--lines=20", "--grep=Split-Brain detected"]
        done = self._run(argv, timeout=60)
        # Exit status 1 means no matching entry.
        return parse.parse_split_brain_time(done.stdout, minor, self.name) if done.rc == 0 else None

    def verified(self, minor: int) -> Verified | None:
        """The last completed verification; None if the journal has none.

        Both kernels log the result, whichever node started it. All boots are searched.
        """
        argv = ["journalctl", "--quiet", "--output=json", "--reverse", "--lines=20", "_TRANSPORT=kernel"]
        done = self._run([*argv, "--grep=Online verify +(done|found)"], timeout=60)
        return parse.parse_verified(done.stdout, minor, self.name) if done.rc == 0 else None

    def create_metadata(self) -> None:
        """Write empty metadata. If DRBD finds data, it prompts, gets no answer, and refuses."""
        self._must(
            ["drbdadm", "create-md", self.name],
            next_step="inspect the device with `wipefs --no-act` and `blkid -p`; nothing was overwritten",
        )

    def up(self) -> None:
        """Attach the disk and start connecting to the peer."""
        self._must(["drbdadm", "up", self.name])

    def adjust(self) -> None:
        """Apply the resource file to the running device."""
        self._must(["drbdadm", "adjust", self.name])

    def adjustments(self) -> tuple[str, ...]:
        """The commands that ``adjust`` would run, without their options, which include the shared secret."""
        output = self._must(["drbdadm", "--dry-run", "adjust", self.name]).stdout
        return tuple(line.split(" --")[0].strip() for line in output.splitlines() if line.strip())

    def primary(self, force: bool = False) -> None:
        """Promote this node. ``force`` is only for the initial sync and for a disk that the operator has accepted."""
        self._must(["drbdadm", "primary", *(["--force"] if force else []), self.name])

    def secondary(self) -> None:
        """Demote this node; the kernel refuses while the device is open."""
        self._must(
            ["drbdadm", "secondary", self.name],
            next_step="stop what uses the device (`findmnt -S /dev/drbd…`, `fuser -vm`), or let pacemaker stop it",
        )

    def skip_first_sync(self) -> None:
        """Declare both disks identical. Both must be connected, Secondary and fresh."""
        self._must(["drbdadm", "--clear-bitmap", "new-current-uuid", self.name])

    def connect(self, discard: bool = False) -> None:
        """Connect to the peer; with ``discard``, resolve a split brain by discarding this node's changes."""
        self._must(["drbdadm", "connect", *(["--discard-my-data"] if discard else []), self.name])

    def disconnect(self) -> None:
        """Disconnect from the peer. A device without a connection is not an error."""
        argv = ["drbdadm", "disconnect", self.name]
        done = self._run(argv, timeout=120)
        if done.rc != 0 and _NO_CONNECTION not in done.stderr + done.stdout:
            self._check(done, argv)

    def invalidate(self) -> None:
        """Discard this node's data and start a full resync from the peer."""
        self._must(["drbdadm", "invalidate", self.name])

    def verify(self) -> None:
        """Start an online verification. Without ``--start=0`` it would resume where one was interrupted."""
        self._must(["drbdadm", "--", "--start=0", "verify", self.name])

    def until_verified(self, minor: int, before: Verified | None, wait: float) -> Verified:
        """Wait for the result of a verification that has ended, which reaches the journal a moment later.

        :param before: the previous result; if no newer one appears, this verification was interrupted.
        """
        found: list[Verified] = []

        def poll() -> bool:
            last = self.verified(minor)
            found[:] = [last] if last is not None and last != before else []
            return bool(found)

        def broken() -> PghaError:
            return PghaError(
                "The verification was interrupted: the kernel did not log its completion.",
                next_step="see `journalctl --dmesg --grep=drbd` for the reason, then run this again to start over",
            )

        poll_until(poll, time.monotonic() + wait, broken, 0.5, clock=time.monotonic, pause=self._pause)
        return found[0]

    def until(self, reached: Callable[[Resource | None], bool], what: str, wait: float) -> Resource | None:
        """Poll until the resource reaches the desired state; the error shows the last state.

        A resync may take a day, but the wait for a peer that has disconnected is limited to minutes.
        """
        last: list[Resource | None] = [None]
        last_connected = time.monotonic()

        def poll() -> bool:
            nonlocal last_connected
            last[0] = self.status()
            if last[0] is None or last[0].connected:
                last_connected = time.monotonic()
            elif time.monotonic() - last_connected > PEER_TIMEOUT_SECONDS and not reached(last[0]):
                raise PghaError(
                    f"{self.name} was not {what}: the peer has been disconnected "
                    f"for {PEER_TIMEOUT_SECONDS / 60:g} minutes.",
                    next_step="start the peer, or find out why DRBD cannot reach it; then run this again",
                )
            return reached(last[0])

        def late() -> PghaError:
            return PghaError(
                f"{self.name} was not {what} within {wait:g} seconds.",
                said="not up" if last[0] is None else str(last[0].as_result()),
                next_step="see `cat /proc/drbd`, `drbdadm status` and `journalctl --dmesg --grep=drbd`",
            )

        poll_until(poll, time.monotonic() + wait, late, 0.5, clock=time.monotonic, pause=self._pause)
        return last[0]

    def _must(self, argv: list[str], *, next_step: str | None = None) -> Completed:
        done = self._run(argv, timeout=120)
        self._check(done, argv, next_step)
        return done

    @staticmethod
    def _check(done: Completed, argv: list[str], next_step: str | None = None) -> None:
        if done.rc != 0:
            # On failure, drbdadm prints the whole command line, including the shared secret.
            output = "\n".join(
                line for line in (done.stderr + done.stdout).splitlines() if "--shared-secret" not in line
            )
            raise PghaError(
                f"{argv[0]} {argv[1]} failed with status {done.rc}.",
                ran=argv,
                said=output,
                next_step=next_step or "see `cat /proc/drbd` and `journalctl --dmesg --grep=drbd`",
            )


class Disk(Block):
    """A backing device.

    :ivar cluster: the name of a new cluster; empty for an existing one, which keeps whatever is on the device.
    """

    def __init__(self, run: Runner, path: str, cluster: str = "") -> None:
        super().__init__(run, path)
        self.cluster = cluster

    @property
    def label(self) -> str:
        """The file system label by which the new cluster recognizes its disk."""
        return label_of(self.cluster) if self.cluster else ""

    def probe(self, gateway: Gateway) -> Device:
        """Collect everything that decides whether metadata may be written."""
        place = Path(self.path)
        if not place.exists():
            return Device(self.path, exists=False)
        if not self.is_block():
            return Device(self.path, exists=True)
        other, signatures = self._other(gateway), self.signatures()
        if gateway.name in gateway.resources():
            own = gateway.generations() is not None and self._same(gateway.disk_of(gateway.name))
        else:
            # The resource file is not installed yet, so the metadata's owner is unknown. It is checked again later.
            own = METADATA in signatures
        if own and self._foreign(signatures):
            # One signature for both: the replicated data is kept or overwritten together with DRBD's metadata.
            own, signatures = False, (METADATA,)
        return self.examine(signatures, own=own, taken_by=f"the DRBD resource {other}" if other else "")

    def _foreign(self, signatures: tuple[str, ...]) -> bool:
        """Return whether a new cluster finds data that is not its own. DRBD 8.4 metadata names no cluster."""
        if not self.cluster:
            return False
        found = head(self.read_direct(0, HEAD))
        if found is not None:
            return found.filesystem.label != self.label
        return any(one != METADATA for one in signatures)

    def _same(self, other: str) -> bool:
        return os.path.realpath(other) == os.path.realpath(self.path)

    def _other(self, gateway: Gateway) -> str:
        others = (one for one in gateway.resources() if one != gateway.name)
        return next((one for one in others if self._same(gateway.disk_of(one))), "")
