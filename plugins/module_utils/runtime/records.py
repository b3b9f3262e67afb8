# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a small JSON state file without guessing what a missing or damaged one held.

This module util is private to the collection.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any, TypeVar

from ..common.unknown import Unknown

T = TypeVar("T")


def read_object(path: Path) -> dict[str, Any] | Unknown:
    """Return the JSON object in a file."""
    try:
        values = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError) as error:
        return Unknown(f"{path} cannot be read: {getattr(error, 'strerror', error)}")
    return values if isinstance(values, dict) else Unknown(f"{path} cannot be read: it is not a JSON object")


def typed_like(example: T, values: Mapping[str, Any] | Unknown, path: Path) -> T | Unknown:
    """Build a flat dataclass. Each field must be there with the example's type, so that no default stands in for it."""
    if isinstance(values, Unknown):
        return values
    for name, value in vars(example).items():
        if type(values.get(name)) is not type(value):
            return Unknown(f"{path} cannot be read: it has no valid {name}")
    return type(example)(**{name: values[name] for name in vars(example)})
