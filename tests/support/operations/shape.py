# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shape of a JSON document as paths and types, and which differences between two shapes break a reader."""

import re
from collections.abc import Iterator, Mapping

Shape = dict[str, list[str]]
"""Each path with the types that it has."""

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


def shape_of(*documents: object) -> Shape:
    """Return every path in these documents with its types. A null says nothing about the type."""
    found: dict[str, set[str]] = {}
    for document in documents:
        for path, kind in _paths(document, ""):
            found.setdefault(path, set()).update({kind} - {"null"})
    return {path: sorted(kinds) for path, kinds in found.items() if not _VOLATILE.search(path)}


def breaks(promised: Mapping[str, list[str]], current: Mapping[str, list[str]]) -> list[str]:
    """Return the paths that were removed or have lost a type. Additions break nothing."""
    return sorted(
        f"{path}: was {kinds}, is {current.get(path, 'removed')}"
        for path, kinds in promised.items()
        if path not in current or not set(kinds) <= set(current[path])
    )
