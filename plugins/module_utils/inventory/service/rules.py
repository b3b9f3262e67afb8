# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates ``pgha_service``, the systemd service that runs on the disk instead of PostgreSQL.

Pure.

This module util is private to the collection.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ...model.inventory import Problem
from ...stacks.registry import stack_named
from ..readers import NFS_UNIT, PLAIN_PATH
from .nfs_exports import export_problems

KEYS = ("unit", "packages", "directory")
_UNIT = re.compile(r"[A-Za-z0-9][A-Za-z0-9:_.@-]*")
_PACKAGE = re.compile(r"[a-z0-9][a-z0-9.+-]+")
# A mount on these directories would hide files that the node needs. For the first group, so would one below them.
_SYSTEM_TREES = ("bin", "boot", "dev", "etc", "lib", "lib64", "proc", "root", "run", "sbin", "sys", "tmp", "usr")
_SYSTEM_DIRECTORIES = (
    "/home",
    "/mnt",
    "/opt",
    "/srv",
    "/var",
    "/var/cache",
    "/var/lib",
    "/var/log",
    "/var/run",
    "/var/tmp",
)
_RESERVED_UNITS = ("corosync", "drbd", "pacemaker", "postgresql", "ssh", "sshd")


def _unit(where: str, unit: Any) -> Iterator[Problem]:
    if not isinstance(unit, str) or not _UNIT.fullmatch(unit):
        yield Problem(f"{where}.unit", f"{unit!r} is not a unit name such as nginx")
    elif unit.endswith((".service", ".socket", ".timer", ".mount", ".target")):
        yield Problem(f"{where}.unit", f"{unit}: give the name of a service, without a suffix")
    elif unit.partition("@")[0] in _RESERVED_UNITS:
        yield Problem(f"{where}.unit", f"{unit} cannot be managed this way; for PostgreSQL, remove pgha_service")


def _directory(where: str, directory: Any) -> Iterator[Problem]:
    if not isinstance(directory, str) or not PLAIN_PATH.fullmatch(directory):
        yield Problem(f"{where}.directory", f"{directory!r} is not an absolute path such as /srv/www")
    elif posixpath.normpath(directory) != directory:
        yield Problem(f"{where}.directory", f"{directory}: write it as {posixpath.normpath(directory)}")
    elif directory in _SYSTEM_DIRECTORIES or directory.split("/")[1] in _SYSTEM_TREES:
        yield Problem(
            f"{where}.directory", f"{directory} belongs to the system; use a directory that only the service uses"
        )


def service(values: Mapping[str, Any]) -> Iterator[Problem]:
    """Check the service, if there is one."""
    where, wanted = "pgha_service", values.get("service")
    if wanted in (None, ""):
        return
    if stack_named(values.get("stack")).capabilities.streaming:
        yield Problem(where, f"is for the stack drbd; the stack {values.get('stack')} has no disk that moves with it")
    if not isinstance(wanted, Mapping) or set(wanted) - {"exports"} != set(KEYS):
        yield Problem(where, f"must have {', '.join(KEYS)} and nothing else; or, for NFS, directory and exports")
        return
    yield from _unit(where, wanted["unit"])
    yield from _directory(where, wanted["directory"])
    if "exports" in wanted:
        yield from export_problems(wanted["exports"], wanted["directory"])
        if wanted["unit"] != NFS_UNIT:
            yield Problem(f"{where}.unit", f"{wanted['unit']} cannot have exports; remove unit to run an NFS server")
    packages = wanted["packages"]
    listed = packages if isinstance(packages, list) else [None]
    if not all(isinstance(one, str) and _PACKAGE.fullmatch(one) for one in listed):
        yield Problem(f"{where}.packages", f"{packages!r} is not a list of packages such as [nginx]")
