# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shape of a JSON document as paths and types, and which differences between two shapes break a reader."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

Shape = dict[str, list[str]]
"""Each name with the types or values that it has."""

ANY = "any"

# pgha-agent leaves out what is false or empty at the moment in these places.
_VOLATILE = re.compile(r"\.seen\.|\.heard\.(?!(role|postgres)$)|\.running\[\]")
_TYPES = {bool: "bool", int: "number", float: "number", str: "string", list: "array", dict: "object"}


def _paths(value: object, path: str) -> Iterator[tuple[str, str]]:
    yield path, _TYPES.get(type(value), "null")
    if isinstance(value, dict):
        for key, item in value.items():
            yield from _paths(item, f"{path}.{key}")
    elif isinstance(value, list):
        for item in value:
            yield from _paths(item, f"{path}[]")


def shape_of(*documents: object, name: str = "") -> Shape:
    """Return every path in these documents with its types. A null says nothing about the type."""
    found: dict[str, set[str]] = {}
    for document in documents:
        for path, kind in _paths(document, name):
            found.setdefault(path, set()).update({kind} - {"null"})
    return {path: sorted(kinds) for path, kinds in found.items() if not _VOLATILE.search(path)}


def _covers(kind: str, promised: str) -> bool:
    return kind in (promised, ANY) or (kind == f"list of {ANY}" and promised.startswith("list of "))


def breaks(promised: Mapping[str, list[str]], current: Mapping[str, list[str]]) -> list[str]:
    """Return the names that were removed, have lost a type or value, or have become required.

    Additions and wider types break nothing, nor does dropping a restriction (``NAME choices``, ``NAME required``).
    The values of ``NAME required`` are all names of that option.
    """
    found = []
    for name, kinds in promised.items():
        if name not in current:
            # What is inside a value that may now be anything is no longer declared.
            if not name.endswith((" choices", " required")) and current.get(name.rpartition(".")[0]) != [ANY]:
                found.append(f"{name}: removed")
        elif not name.endswith(" required") and not all(
            any(_covers(kind, old) for kind in current[name]) for old in kinds
        ):
            found.append(f"{name}: was {kinds}, is {current[name]}")
    for name in current.keys() - promised.keys():
        option, owner = name.removesuffix(" required"), name.rpartition(".")[0]
        if (
            option != name
            and owner in promised
            and not any(f"{owner}.{one} required" in promised for one in current[name])
        ):
            found.append(f"{option}: now required")
    return sorted(found)
