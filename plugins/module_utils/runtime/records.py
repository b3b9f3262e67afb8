# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records that our services keep in small files. No reader guesses what a missing or damaged one held."""

from __future__ import annotations

import json
import os
import threading
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, TypeVar

from ..common.files import sync, write_atomically
from ..common.unknown import Unknown
from .reserve import even_if_full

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


def _replace(path: Path, text: str, mode: int, suffix: str = "new") -> None:
    draft = path.with_name(f".{path.name}.{suffix}")
    draft.unlink(missing_ok=True)
    with os.fdopen(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as file:
        os.fchmod(file.fileno(), mode)
        file.write(text.encode())
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)


def write(path: Path, text: str, mode: int = 0o640, copy: Path | None = None) -> None:
    """Store a record. A power cut leaves the old one or the new one, and the new one once this has returned.

    It has one writer at a time. The draft has a fixed name, so that a service that keeps being killed fills no disk.

    :param copy: a place in ``/run`` for a second one, which no backup or disk snapshot takes back. A service that dies
        between the two has not acted on the new record, so the old one is still true.
    """
    with even_if_full(path, text, mode):
        _replace(path, text, mode)
        sync(path.parent)
    if copy:
        write_copy(copy, text, mode)


def write_json(path: Path, content: Mapping[str, Any]) -> None:
    """Store the journal or the result of a job. Several processes may write it."""
    write_atomically(path, json.dumps(content, indent=2, sort_keys=True) + "\n", 0o644)


def stored(path: Path) -> dict[str, Any]:
    """Return what :func:`write_json` has stored; empty if there is nothing."""
    try:
        return dict(json.loads(path.read_text(encoding="utf-8")))
    except (FileNotFoundError, NotADirectoryError, ValueError):
        return {}


def write_copy(copy: Path, text: str, mode: int) -> None:
    """Update or else remove the copy of a record: a full ``/run`` must not prevent a failover."""
    try:
        _replace(copy, text, mode)
    except OSError:
        copy.unlink(missing_ok=True)


def publish(path: Path, text: str, mode: int = 0o644) -> None:
    """Replace a file in ``/run``, so that no reader sees a part of it."""
    _replace(path, text, mode, str(threading.get_native_id()))


def remove(path: Path) -> None:
    """Remove a record durably."""
    if path.exists():
        path.unlink(missing_ok=True)
        sync(path.parent)


class Flag:
    """A record that only exists or not, such as the pause.

    :param wait_for: runs a write.
    """

    def __init__(
        self, directory: Path, name: str, wait_for: Callable[[Callable[[], None]], None] = lambda work: work()
    ) -> None:
        self._path, self._wait_for = directory / name, wait_for
        self.on = self._path.exists()

    def set(self, on: bool) -> None:
        """Set or clear the flag."""

        def store() -> None:
            if on:
                write(self._path, "")
            else:
                remove(self._path)
            self.on = on

        self._wait_for(store)
