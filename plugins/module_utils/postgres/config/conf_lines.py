# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the configuration that PostgreSQL would start with, from the files."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from ...common.system.users import acting_as
from ..instance import Instance
from . import auto_conf, start_guard

MOST_NESTED = 10
_ASSIGNMENT = re.compile(r"\s*([A-Za-z_][\w.]*)\s*=?\s*(?:'((?:[^'\\]|\\.|'')*)'|([^\s#']+))\s*(?:#.*)?")


class Line(NamedTuple):
    """A line that is not a comment. It has no name if it is no assignment."""

    file: Path
    number: int
    text: str
    name: str = ""
    value: str = ""

    @property
    def is_ours(self) -> bool:
        """Whether a deploy or a cluster manager writes its file."""
        return self.file.name in ("50-pgha.conf", "00-pgha-sizing.conf") or str(self.file).startswith("/var/lib/pgha")


def of_file(path: Path, depth: int = 0) -> Iterator[Line]:
    """Yield the lines of a file, and of those that it includes."""
    for number, text in enumerate(path.read_text(encoding="utf-8", errors="surrogateescape").split("\n"), 1):
        if not text.partition("#")[0].strip():
            continue
        found = _ASSIGNMENT.fullmatch(text)
        name, value = (found[1].lower(), found[3] or re.sub(r"['\\](.)", r"\1", found[2])) if found else ("", "")
        if name not in ("include", "include_if_exists", "include_dir"):
            yield Line(path, number, text, name, value)
        elif (target := path.parent / value).name == start_guard.NAME:
            continue
        elif depth < MOST_NESTED and target.exists():
            files = (
                sorted(one for one in target.iterdir() if re.fullmatch(r"[^.].*\.conf", one.name))
                if name == "include_dir"
                else [target]
            )
            for file in files:
                yield from () if file.is_dir() else of_file(file, depth + 1)
        elif name != "include_if_exists":
            yield Line(path, number, auto_conf.assigned("", {name: str(target)}).strip(), name, str(target))


def read(main: Path, data: Path) -> list[Line]:
    """Return the lines in the order in which PostgreSQL reads them, without the start guard.

    An include is replaced by the lines that it stands for, unless it is broken.

    :raises OSError: a file cannot be read.
    """
    altered = data / auto_conf.NAME
    return [*of_file(main), *(of_file(altered) if altered.exists() else ())]


def in_effect(lines: Iterable[Line]) -> dict[str, Line]:
    """Return the last line for each setting."""
    return {line.name: line for line in lines}


def socket_directories(instance: Instance) -> list[str]:
    """Return the cluster's socket directory, and those of the configuration that exist: a missing one fails a start."""
    found = {os.path.realpath(instance.socket_directory): instance.socket_directory}
    with contextlib.suppress(OSError, KeyError), acting_as(instance.owner):
        line = in_effect(read(instance.postgresql_conf, instance.data))["unix_socket_directories"]
        for directory in (entry.strip(' "') for entry in line.value.split(",")):
            if re.fullmatch(r"/[\w./-]*", directory) and Path(directory).is_dir():
                found.setdefault(os.path.realpath(directory), directory)
    return list(found.values())
