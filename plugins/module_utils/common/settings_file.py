# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the JSON that a deploy or a service of ours has written into a dataclass."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from dataclasses import fields
from pathlib import Path
from typing import Any, TypeVar

from .errors import PghaError

T = TypeVar("T")


def known_fields(kind: Any, data: Mapping[str, Any]) -> dict[str, Any]:
    """Leave out unknown keys: during a deploy, the writer may be of a newer release than the reader."""
    return {field.name: data[field.name] for field in fields(kind) if field.name in data}


def read_settings(path: Path, build: Callable[[Any], T], next_step: str = "run the deploy playbook") -> T:
    """Read a file of settings."""
    try:
        return build(json.loads(path.read_text(encoding="utf-8")))
    except (OSError, ValueError, TypeError, KeyError) as error:
        raise PghaError(f"{path} cannot be read: {error}.", next_step=next_step) from error


def load_settings(kind: type[T], path: Path) -> T:
    """Read one into a flat dataclass."""
    return read_settings(path, lambda data: kind(**known_fields(kind, data)))
