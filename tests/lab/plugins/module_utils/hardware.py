# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lab servers with their own kernel, memory and disks: validation and container options.

Such a "machine" is User Mode Linux inside a container. Pure.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from . import san
from .model import Lab, Server

KINDS = ("container", "machine")
MIN_MEMORY = 512
# User Mode Linux supports eight, including the root disk.
MAX_DISKS = 7
_HOST = re.compile(r"[A-Za-z][A-Za-z0-9.-]{0,30}")
_NAME = re.compile(r"[a-z][a-z0-9-]{0,30}")

# Where the container provides the guest's own files, and where it writes the console log.
GUEST_ROOT = "/lab/guest/root"
GUEST_JOURNAL = "/lab/journal"
LAUNCHER = "/lab/uml_launcher"
# Extra space in the tmpfs that backs the guest's memory, in MiB.
_MEMORY_MARGIN = 64


def _disk_problems(server: Server) -> Iterable[str]:
    names = [disk.name for disk in server.disks]
    if len(server.built_in) > MAX_DISKS:
        yield f"{server.name} has {len(server.built_in)} disks, but a machine supports at most {MAX_DISKS}"
    for name in sorted(set(names)):
        if names.count(name) > 1:
            yield f"{server.name} has two disks named {name}"
        if not _NAME.fullmatch(name):
            yield f"{name!r} of {server.name} is not a valid disk name"
    for disk in server.built_in:
        if disk.megabytes < 1:
            yield f"the disk {disk.name} of {server.name} has an invalid size of {disk.megabytes} MiB"


def server_problems(lab: Lab) -> list[str]:
    """Return the problems with the names and hardware of a lab's servers."""
    names = [server.name for server in lab.servers]
    problems = [f"{name!r} is not a valid server name" for name in names if not _HOST.fullmatch(name)]
    problems += [f"two servers are named {name}" for name in sorted(set(names)) if names.count(name) > 1]
    sizes: dict[str, int] = {}
    for server in lab.servers:
        if server.kind not in KINDS:
            problems.append(f"lab_kind {server.kind!r} of {server.name}: use one of {', '.join(KINDS)}")
        if server.disks and not server.is_machine:
            problems.append(f"{server.name} has disks, which only a machine can have: set lab_kind to machine")
        if server.is_machine and server.memory < MIN_MEMORY:
            problems.append(f"{server.name} has {server.memory} MiB of memory, a machine needs {MIN_MEMORY} MiB")
        problems += _disk_problems(server)
        for disk in server.disks:
            if disk.shared and sizes.setdefault(disk.name, disk.megabytes) != disk.megabytes:
                problems.append(f"the shared disk {disk.name} has two sizes")
    return [*problems, *san.problems(lab)]


def server_volumes(lab: Lab, server: Server) -> tuple[str, ...]:
    """Return the volumes with a server's identity, keys and journal."""
    directory = f"{lab.directory}/{server.name}"
    root, journal = (GUEST_ROOT, GUEST_JOURNAL) if server.is_machine else ("", "/var/log/journal")
    return (
        f"{directory}/hardware:{root}/usr/lib/pgha-lab/hardware:ro",
        f"{directory}/journal:{journal}",
        f"{directory}/ssh_host_ed25519_key:{root}/etc/ssh/ssh_host_ed25519_key:ro",
        f"{directory}/ssh_host_ed25519_key.pub:{root}/etc/ssh/ssh_host_ed25519_key.pub:ro",
        f"{lab.directory}/ssh/id_ed25519.pub:{root}/root/.ssh/authorized_keys:ro",
        *(f"{directory}/{name}:{san.MOUNT_POINTS[name]}:ro" for name in san.files(lab, server)),
    )


def launcher_options(lab: Lab, server: Server, guest: str) -> tuple[str, ...]:
    """Return the additional podman options of a machine's container.

    The guest's memory is an executable file mapping, which a container's default /dev/shm does not allow.
    """
    return (
        *("--systemd=false", "--stop-signal", "SIGRTMIN+4"),
        *("--tmpfs", f"/lab/memory:rw,exec,size={server.memory + _MEMORY_MARGIN}m"),
        *("--volume", f"{guest}:/lab/base:ro", "--volume", f"{lab.directory}/uml_launcher:{LAUNCHER}:ro"),
        *(("--volume", f"{lab.directory}/disks:/lab/shared") if any(disk.shared for disk in server.disks) else ()),
    )


def launcher_command(lab: Lab, server: Server) -> tuple[str, ...]:
    """Return the command of a machine's container."""
    machines = [one.name for one in lab.servers if one.is_machine]
    return (
        *(LAUNCHER, "--memory", str(server.memory), "--number", str(machines.index(server.name))),
        *(
            word
            for disk in server.built_in
            for word in ("--disk", f"{disk.name}:{disk.megabytes}:{'shared' if disk.shared else 'own'}")
        ),
    )
