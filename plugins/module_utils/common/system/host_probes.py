# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read-only probes of a host on which nothing may be installed yet. They need only the standard library."""

from __future__ import annotations

import contextlib
import errno
import ipaddress
import os
import pwd
import re
import shutil
import socket
from pathlib import Path

from ..runner import as_postgres, run

CONNECT_SECONDS = 3.0
LAST_SYSTEM_UID = 999
_LISTENING = {"tcp": "0A", "udp": "07"}


def _owners(proc: Path) -> dict[str, str]:
    """Return the systemd service, or else the program, that has each socket open, by its inode."""
    owners: dict[str, str] = {}
    for process in proc.glob("[0-9]*"):
        # It may exit at any time.
        with contextlib.suppress(OSError):
            units = re.findall(r"/([^/\n]+\.service)\b", (process / "cgroup").read_text(encoding="utf-8"))
            owner = units[-1] if units else (process / "comm").read_text(encoding="utf-8").strip()
            for descriptor in (process / "fd").iterdir():
                with contextlib.suppress(OSError):
                    if found := re.fullmatch(r"socket:\[(\d+)\]", str(descriptor.readlink())):
                        owners.setdefault(found[1], owner)
    return owners


def listeners(proc: Path = Path("/proc")) -> dict[str, str]:
    """Return what listens on each port, by ``<number>/<protocol>``. The kernel's own sockets have no owner."""
    owners, found = _owners(proc), {}
    for protocol, state in _LISTENING.items():
        for table in (proc / "net").glob(f"{protocol}*"):
            rows = (line.split() for line in table.read_text(encoding="utf-8").splitlines()[1:])
            for row in (row for row in rows if row[3] == state and table.name.rstrip("6") == protocol):
                found[f"{int(row[1].rpartition(':')[2], 16)}/{protocol}"] = owners.get(row[9], "")
    return found


def is_local(address: str, net: Path = Path("/proc/net")) -> bool:
    """Return whether this host has an address. A minimal installation has no ``ip``."""
    wanted = ipaddress.ip_address(address)
    if wanted.version == 4:
        routes = (net / "fib_trie").read_text(encoding="utf-8")
        return str(wanted) in re.findall(r"\|-- (\S+)\n\s+/32 host LOCAL", routes)
    return (net / "if_inet6").exists() and wanted.packed.hex() in (net / "if_inet6").read_text(encoding="utf-8").split()


def _family(address: str) -> socket.AddressFamily:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def answers(address: str, port: int) -> bool:
    """Return whether a host accepts or refuses a connection. A firewall usually drops it, or sends an ICMP error."""
    with socket.socket(_family(address), socket.SOCK_STREAM) as probe:
        probe.settimeout(CONNECT_SECONDS)
        return probe.connect_ex((address, port)) in (0, errno.ECONNREFUSED)


def is_taken(address: str, port: int) -> bool:
    """Return whether any machine has an address. One that drops the connection still answers ARP."""
    if answers(address, port):
        return True
    rows = (line.split() for line in Path("/proc/net/arp").read_text(encoding="utf-8").splitlines()[1:])
    return any(row[0] == address and row[2] != "0x0" for row in rows)


def free_bytes(directory: str) -> int:
    """Return the free space of the file system on which a directory is or would be."""
    path = Path(directory)
    return shutil.disk_usage(next(parent for parent in (path, *path.parents) if parent.exists())).free


def closed_parent(directory: str) -> str:
    """Return the first directory on the way to this one that PostgreSQL's user cannot enter; empty if there is none."""
    path = Path(directory)
    parents = dict.fromkeys((*reversed(path.resolve().parents), *reversed(path.parents)))
    closed = (one for one in parents if one.is_dir() and as_postgres(run)(["test", "-x", str(one)], timeout=30).rc)
    return str(next(closed, ""))


def removes_ipc(logind_conf: str, user: str = "postgres") -> bool:
    """Return whether systemd-logind deletes the user's shared memory when its last session ends.

    It spares system users, and the package creates one.
    """
    try:
        uid = pwd.getpwnam(user).pw_uid
    except KeyError:
        return False
    values = re.findall(r"^\s*RemoveIPC\s*=\s*(\w+)", logind_conf, re.MULTILINE)
    return uid > LAST_SYSTEM_UID and (not values or values[-1].lower() in ("yes", "true", "on", "1"))


def is_root() -> bool:
    """Return whether the task runs as root."""
    return os.geteuid() == 0
