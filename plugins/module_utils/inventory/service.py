# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``pgha_service``, the systemd service or NFS server that runs on the disk instead of PostgreSQL. Pure.

Validates it, and turns its exports into the parameters of ``ocf:heartbeat:exportfs``.
"""

from __future__ import annotations

import posixpath
import re
import uuid
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..common.text.ip import network
from ..model.inventory import Problem
from ..stacks.registry import stack_named
from .readers import NFS_UNIT, PLAIN_PATH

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


EXPORTS = "pgha_service.exports"
EXPORT_KEYS = ("path", "clients", "options", "owner", "group")
NFS_STATE = ".pgha-nfs"
"""Below the service's directory; it is mounted on /var/lib/nfs."""
_OWNER = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")
_OPTION = re.compile(r"r[ow]|sync|no_subtree_check|(no_)?(root|all)_squash|(in)?secure|anon[ug]id=[0-9]{1,10}")
_REFUSED = {"async": "a failover would lose acknowledged writes", "fsid": "the cluster derives it from the path"}


def _export_path(path: Any, directory: str) -> Iterator[str]:
    if not isinstance(path, str) or not PLAIN_PATH.fullmatch(path) or posixpath.normpath(path) != path:
        yield f"{path!r} is not an absolute path of letters, digits, dots, hyphens and underscores"
    elif not path.startswith(f"{directory}/"):
        yield f"{path} is not below {directory}, so it would not move with the disk"
    elif path.removeprefix(f"{directory}/").split("/")[0] == NFS_STATE:
        yield f"{path} is reserved for the state of the NFS server"


def _export(export: Any, directory: str) -> Iterator[str]:
    if not isinstance(export, Mapping) or not {"path", "clients"} <= set(export) <= set(EXPORT_KEYS):
        yield f"each export must have path and clients, and may have {', '.join(EXPORT_KEYS[2:])}"
        return
    yield from _export_path(export["path"], directory)
    clients, options = export["clients"], export.get("options", [])
    for one in clients if isinstance(clients, list) and clients else [clients]:
        if network(one) is None:
            yield f"the client {one!r} is not an IP address or a network such as 10.0.0.0/24"
    for one in options if isinstance(options, list) else [options]:
        if why := _REFUSED.get(str(one).partition("=")[0]):
            yield f"the option {one} is refused: {why}"
        elif not isinstance(one, str) or not _OPTION.fullmatch(one):
            yield f"the option {one!r} is not supported; see docs/guides/nfs.md"
    if isinstance(options, list) and "ro" in options and "rw" in options:
        yield "the options have both ro and rw"
    for key in ("owner", "group"):
        if isinstance(owner := export.get(key, 0), bool) or not _OWNER.fullmatch(str(owner)):
            yield f"the {key} {owner!r} is neither a name nor a number"


def export_problems(exports: Any, directory: Any) -> Iterator[Problem]:
    """Check the exports."""
    if not isinstance(exports, list) or not exports:
        yield Problem(EXPORTS, "must be a list of at least one export")
        return
    found = [text for one in exports for text in _export(one, str(directory))]
    pairs = [] if found else [(one["directory"], one["clientspec"]) for one in export_primitives(exports)]
    found += sorted({f"{path} is exported to {spec} twice" for path, spec in pairs if pairs.count((path, spec)) > 1})
    yield from (Problem(EXPORTS, text) for text in found)


def _clientspec(client: str) -> str:
    """Spell a network as ``exportfs`` prints it, because the monitor compares the text."""
    address, _slash, prefix = str(getattr(network(client), "cidr", "")).partition("/")
    if prefix == "0":
        return "*"
    return f"[{address}]/{prefix}" if ":" in address else f"{address}/{prefix}"


def export_primitives(exports: Sequence[Mapping[str, Any]]) -> list[dict[str, str]]:
    """Return a resource for each export and client network.

    The fsid is part of every file handle, so it depends on nothing but the path.
    """
    found = []
    for export in exports:
        path, given = export["path"], export.get("options", [])
        options = dict.fromkeys([*([] if "ro" in given else ["rw"]), *given, "sync", "no_subtree_check"])
        fsid = uuid.uuid5(uuid.NAMESPACE_URL, f"file://{path}")
        found += [
            {
                "id": f"application-export-{uuid.uuid5(fsid, spec).hex[:8]}",
                "directory": path,
                "clientspec": spec,
                "options": ",".join(options),
                "fsid": str(fsid),
            }
            for spec in map(_clientspec, export["clients"])
        ]
    return found
