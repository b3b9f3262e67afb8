# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""By which numbers servers know the user of the service whose disk moves between them.

Pure. A file system stores numbers and no names, and Debian gives them out in the order of installation: on two servers
with a different past, one does not start what the other one has written.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ..model.cluster import Report, Seen

KINDS = {
    "uid": ("user", "users", "usermod --uid", "chown"),
    "gid": ("group", "groups", "groupmod --gid", "chgrp"),
}
"""What a server says under which name, and what changes such a number of a name, and of a file."""
SYSTEM = range(100, 1000)
"""What Debian gives to the users of services."""


def owner_of(disk: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return what a server says of the user, and of who has which number there; empty for a service without one."""
    return disk.get("owner") or {}


def _own(owner: Mapping[str, Any], kind: str) -> int | None:
    name, table = KINDS[kind][:2]
    number: int | None = owner[table].get(owner[name])
    return number


def differ(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Tell whether two servers, by what they say of their disks, know the user by different numbers."""
    owners = (owner_of(one), owner_of(other))
    return all(owners) and any(len({_own(owner, kind) for owner in owners} - {None}) > 1 for kind in KINDS)


def numbers(owners: Sequence[Mapping[str, Any]]) -> dict[str, int]:
    """Return numbers that the user can have on every server: those that it has somewhere, the first server's first."""
    if not owners or not all(owners):
        return {}

    def fits(kind: str, number: int) -> bool:
        return all(_own(one, kind) == number or number not in one[KINDS[kind][1]].values() for one in owners)

    had = {kind: [number for one in owners if (number := _own(one, kind)) is not None] for kind in KINDS}
    return {kind: next(one for one in (*had[kind], *SYSTEM) if fits(kind, one)) for kind in KINDS}


def commands(owner: Mapping[str, Any], wanted: Mapping[str, int]) -> str:
    """Return what gives the user, and the files that it has, these numbers on one server; empty where it has them."""
    names, files = [], []
    for kind, (name, _table, rename, give) in KINDS.items():
        old, new = _own(owner, kind), wanted[kind]
        if old not in (None, new):
            names.append(f"{rename} {new} {owner[name]} && ")
            files.append(f"-{kind} {old} -exec {give} --no-dereference {new} {{}} +")
    return "".join(names) + "find / -ignore_readdir_race -path /proc -prune -o " + " , ".join(files) if files else ""


def judge_numbers(report: Report, servers: Sequence[Seen]) -> None:
    """Add a server that could not read what the one has written on which the service runs."""
    active = next((server for server in servers if server.role == "primary"), None)
    for server in servers:
        if active is None or not differ(active.disk, server.disk):
            continue
        wanted = numbers([owner_of(active.disk), owner_of(server.disk)])
        steps = [f"on {server.name}: {mend}"] if (mend := commands(owner_of(server.disk), wanted)) else []
        if mend := commands(owner_of(active.disk), wanted):
            service = "application" if active.postgres.get("unit") else "postgresql"
            stop, start = f"crm --wait resource stop {service}", f"crm resource start {service}"
            steps.append(f"on {active.name}, which stops the service for that time: {stop} && {mend}; {start}")
        report.add(
            f"{server.name} cannot take over: {owner_of(server.disk)['user']} has another number there than on "
            f"{active.name}, and the disk knows its files by number",
            "; then ".join(steps),
        )
