# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds values that YAML or the INI format did not read as the user meant them.

Pure. Such a value would be dropped or cut off in silence. It may be a secret, so no message quotes it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..common.text import spellings
from .schema import PREFIX, VARIABLES

_GLUED = re.compile(r"\s*(\w+)[:=]")
_CLOSED = ("users", "poolers", "backup", "hooks")
"""These hold secrets, and have no other keys than those of the schema."""
_WITH_SECRETS = (
    *(PREFIX + name for name in (*_CLOSED, "fence_devices", "tls", "postgresql_settings")),
    "postgresql_hba",
)
_NUMBER = re.compile(r"pgha_(poolers.*\.password|fence_devices.*\.secrets\.\w+)")


def leaves(where: str, value: Any) -> Iterator[tuple[str, Any]]:
    """Yield each scalar with its path. A key that may hold part of a secret is left out of it."""
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from leaves(f"{where}.{key if re.fullmatch(r'[A-Za-z0-9_.]+', str(key)) else '?'}", inner)
    elif isinstance(value, list | tuple):
        for number, inner in enumerate(value):
            yield from leaves(f"{where}[{number}]", inner)
    else:
        yield where, value


def _glued(where: str, value: Any) -> Iterator[str]:
    if isinstance(value, Mapping):
        for key, inner in value.items():
            if isinstance(key, str) and (found := _GLUED.match(key)) and inner is None:
                yield f"{where}: write a colon and a space after {found[1]}"
            yield from _glued(where, inner)
    elif isinstance(value, list | tuple):
        for number, inner in enumerate(value):
            yield from _glued(f"{where}[{number}]", inner)


def problems(name: str, written: Any) -> list[str]:
    """Return what is wrong with the syntax of a variable."""
    value = spellings.structured(written)
    if (
        name in _WITH_SECRETS
        and isinstance(value, str)
        and re.match(r"\s*(\[|\{(?![{%#]))", value)
        and "{{" not in value
    ):
        return [f"{name}: is not a valid list or mapping; check its brackets and quotes, or write it in a YAML file"]
    if (found := list(_glued(name, value))) or name.removeprefix(PREFIX) not in _CLOSED:
        return found
    known = VARIABLES[name.removeprefix(PREFIX)].keys
    return [
        f"{name}: entry {number} has an unknown key without a value; put a value that contains a comma in quotes"
        for number, entry in enumerate(spellings.sequence(value), 1)
        if isinstance(entry, Mapping)
        if any(inner is None and spellings.keyword(key) not in known for key, inner in entry.items())
    ]


def warnings(name: str, written: Any) -> list[str]:
    """Warn about a secret that YAML has read as a number or a boolean."""
    return [
        f"{where} is not a string. Put it in quotes: YAML reads 0123 as 83."
        for where, value in leaves(name, written)
        if _NUMBER.fullmatch(where) and isinstance(value, int | float)
    ]
