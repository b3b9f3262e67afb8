# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The definitions of a database, as entries of pg_dump's archive from which some can be chosen."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ..common.errors import PghaError
from . import long_command


class Entry(NamedTuple):
    """One line of ``pg_restore --list``.

    :ivar catalog: the OID of the catalog that has its object; 0 for an addition to other entries, such as a comment.
    :ivar text: its kind, schema, name and owner.
    :ivar needs: the numbers of the entries that it depends on.
    """

    number: int
    catalog: int
    oid: int
    text: str
    needs: tuple[int, ...] = ()

    def is_a(self, *kinds: str) -> bool:
        """Return whether its kind begins with one of these words."""
        return self.text.startswith(tuple(f"{kind} " for kind in kinds))


def entries_in(listing: str) -> list[Entry]:
    """Parse ``pg_restore --list --verbose``."""
    found = re.findall(r"(?m)^(\d+); (\d+) (\d+) (.*)(?:\n;\tdepends on:(.*))?", listing)
    return [
        Entry(int(number), int(catalog), int(oid), text, tuple(map(int, needs.split())))
        for number, catalog, oid, text, needs in found
    ]


class SchemaDump:
    """One that is held in memory.

    :param environment: names the database.
    :param codec: Python's for the encoding that the options ask for.
    """

    def __init__(self, binaries: Path, environment: Mapping[str, str], codec: str, *options: str) -> None:
        self._binaries, self._environment, self._codec = binaries, environment, codec
        self._archive = self._run("pg_dump", ["--format=custom", "--schema-only", "--no-subscriptions", *options])
        self.entries = entries_in(self._restore("--list", "--verbose", "--create"))

    def _run(self, program: str, options: Sequence[str], given: bytes = b"") -> bytes:
        argv = [*long_command.WITH_PARENT, str(self._binaries / program), *options]
        done = subprocess.run(
            argv, input=given, capture_output=True, env={**os.environ, **self._environment}, check=False
        )
        if done.returncode:
            raise PghaError(f"{program} failed.", said=done.stderr.decode(errors="replace")[-1000:])
        return done.stdout

    def _restore(self, *options: str) -> str:
        return self._run("pg_restore", options, self._archive).decode(self._codec)

    def script(self, entries: Iterable[Entry], *options: str) -> str:
        """Return a whole script for psql."""
        with tempfile.NamedTemporaryFile("w") as listed:
            listed.writelines(f"{entry.number};\n" for entry in entries)
            listed.flush()
            return self._restore(f"--use-list={listed.name}", "--file=-", *options)

    def statements(self, entries: Sequence[Entry], *options: str) -> str:
        """Return it without the settings at its beginning."""
        if not entries:
            return ""
        body = self.script(entries, *options).partition("SET row_security = off;\n")[2]
        return body.rpartition("--\n-- PostgreSQL database dump complete")[0].strip()
