# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""DRBD test helpers: the disk state of a lab node, and a fake node without the kernel module.

On the fake node, stub programs keep the state in files, and a file stands in for the device.
"""

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run
from ansible_collections.pgha.cluster.plugins.module_utils.storage.drbd.gateway import Disk, Gateway
from ansible_collections.pgha.cluster.tests.support.fakes.programs import FakePrograms
from ansible_collections.pgha.cluster.tests.support.servers import lab

FIXTURES = Path(__file__).parents[2] / "fixtures" / "drbd" / "8.4.11"
MIB = 1024 * 1024
MEMBER: dict[str, Any] = {
    "stack": "drbd",
    "attributes": {"pgha-data": "ready"},
    "quorum": True,
    "window": "",
    "failures": [],
}
"""The discovery result of either node of a cluster with one disk, whichever service runs on it."""


def disk(role: str, **changed: Any) -> dict[str, Any]:
    """Return drbd_info's result for a healthy disk, with the given changes."""
    generations = changed.pop("generations", None)
    resource = {
        "role": role,
        "connection": "Connected",
        "replication": "Established",
        "disk": "UpToDate",
        "peer_disk": "UpToDate",
        "out_of_sync": 0,
        "progress": None,
        "suspended": False,
    }
    return {"resource": resource | changed, "generations": generations, "split_brain_seen": None}


def disk_state(server: lab.Server) -> str:
    """Return the kernel's state of both disks, this node's first; empty while the device is down.

    ``drbdadm dstate`` would report the last stored state of a device that is down, which may be stale.
    """
    found = re.search(r"\bds:(\S+)", server.ssh("cat /proc/drbd", timeout=15).stdout)
    return found[1] if found else ""


@contextlib.contextmanager
def small_disk(server: lab.Server) -> Iterator[str]:
    """Attach an additional 64 MiB disk to a node, and remove it afterwards."""
    image = "/root/small-disk.img"
    device = server.must(f"truncate --size=64M {image} && losetup --find --show {image}")
    try:
        yield device
    finally:
        server.must(f"losetup --detach {device} && rm {image}")


class FileDisk(Disk):
    """A file that acts as a block device, which may be in use. It needs no cache bypass."""

    uncached = 0
    held: tuple[str, ...] = ()

    def is_block(self) -> bool:
        return True

    def size(self) -> int:
        return Path(self.path).stat().st_size

    def users(self) -> tuple[str, ...]:
        return self.held


class Server:
    """A fake node with its DRBD state and device, which records every program call."""

    def __init__(self, directory: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.programs = FakePrograms(directory / "bin", monkeypatch)
        self.proc, self.generations = directory / "proc", directory / "gi"
        self.signatures, self.device = directory / "signatures", directory / "vdb"
        self.device.write_bytes(b"\0" * 40 * MIB)
        self.shows("wfconnection-n2")
        self.generations.unlink()
        self.signed("none")
        self.programs.add("wipefs", f"cat {self.signatures}")
        self.programs.add("modinfo", "echo 8.4.11")
        self.verified = directory / "verified"
        self.verified.touch()
        said = f'case "$*" in *"Online verify"*) cat {self.verified};; *) cat {FIXTURES}/journal.json;; esac'
        self.programs.add("journalctl", said)
        self.answers()

    def answers(self, extra: str = "") -> None:
        """Set what ``drbdadm`` does; ``extra`` is one more case of it, tried first."""
        self.programs.add(
            "drbdadm",
            f"""case "$*" in
            {extra}
            sh-resources) echo pgha;;
            sh-minor*) echo 0;;
            sh-ll-dev*) echo {self.device};;
            get-gi*) cat {self.generations} 2>/dev/null;;
            create-md*) cp {FIXTURES}/fresh-n1.gi {self.generations};;
            dump-md*) echo "# bm_offset {39 * MIB}";;
            esac""",
        )

    def shows(self, state: str) -> None:
        """Set the content of /proc/drbd."""
        self.proc.write_text((FIXTURES / f"{state}.txt").read_text())
        self.generations.write_text((FIXTURES / f"{state}.gi").read_text())

    def compared(self, what: str) -> None:
        """Set the journal's verification entries."""
        self.verified.write_text((FIXTURES / f"journal-{what}.json").read_text())

    def signed(self, name: str) -> None:
        """Set what ``wipefs`` finds."""
        self.signatures.write_text((FIXTURES / f"wipefs-{name}.json").read_text())

    @property
    def gateway(self) -> Gateway:
        """The gateway to its DRBD resource."""
        return Gateway(run, "pgha", self.proc, lambda _seconds: None)

    @property
    def disk(self) -> FileDisk:
        """Its backing device."""
        return FileDisk(run, str(self.device))

    def calls(self) -> list[str]:
        """The calls of ``drbdadm``, except read-only ones."""
        reading = ("sh-", "get-gi", "dump-md", "--dry-run")
        return [one for one in self.programs.calls("drbdadm") if not one.startswith(reading)]
