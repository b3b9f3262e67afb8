# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the NFS exports of ``pgha_service``, and turns them into the parameters of ``ocf:heartbeat:exportfs``.

Pure. This module util is private to the collection.
"""

from __future__ import annotations

import posixpath
import re
import uuid
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...common.text.ip import network
from ...model.inventory import Problem
from ..readers import PLAIN_PATH

WHERE = "pgha_service.exports"
KEYS = ("path", "clients", "options", "owner", "group")
STATE = ".pgha-nfs"
"""Below the service's directory; it is mounted on /var/lib/nfs."""
_OWNER = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")
_OPTION = re.compile(r"r[ow]|sync|no_subtree_check|(no_)?(root|all)_squash|(in)?secure|anon[ug]id=[0-9]{1,10}")
_REFUSED = {"async": "a failover would lose acknowledged writes", "fsid": "the cluster derives it from the path"}


def _path(path: Any, directory: str) -> Iterator[str]:
    if not isinstance(path, str) or not PLAIN_PATH.fullmatch(path) or posixpath.normpath(path) != path:
        yield f"{path!r} is not an absolute path of letters, digits, dots, hyphens and underscores"
    elif not path.startswith(f"{directory}/"):
        yield f"{path} is not below {directory}, so it would not move with the disk"
    elif path.removeprefix(f"{directory}/").split("/")[0] == STATE:
        yield f"{path} is reserved for the state of the NFS server"


def _export(export: Any, directory: str) -> Iterator[str]:
    if not isinstance(export, Mapping) or not {"path", "clients"} <= set(export) <= set(KEYS):
        yield f"each export must have path and clients, and may have {', '.join(KEYS[2:])}"
        return
    yield from _path(export["path"], directory)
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
        yield Problem(WHERE, "must be a list of at least one export")
        return
    found = [text for one in exports for text in _export(one, str(directory))]
    pairs = [] if found else [(one["directory"], one["clientspec"]) for one in primitives(exports)]
    found += sorted({f"{path} is exported to {spec} twice" for path, spec in pairs if pairs.count((path, spec)) > 1})
    yield from (Problem(WHERE, text) for text in found)


def _clientspec(client: str) -> str:
    """Spell a network as ``exportfs`` prints it, because the monitor compares the text."""
    address, _slash, prefix = str(getattr(network(client), "cidr", "")).partition("/")
    if prefix == "0":
        return "*"
    return f"[{address}]/{prefix}" if ":" in address else f"{address}/{prefix}"


def primitives(exports: Sequence[Mapping[str, Any]]) -> list[dict[str, str]]:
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
