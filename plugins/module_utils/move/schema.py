# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the schema of a database with pg_dump, and keeps what a plain restore would change.

That is the order of inherited columns, the owner of an extension, and the state of a foreign key's triggers.
"""

from __future__ import annotations

import itertools
import re
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ..common.errors import PghaError
from ..common.runner import run
from ..common.text.sql import QUOTE_ALL, plain, quoted
from ..postgres.conninfo import connection_string
from ..postgres.gateway import SUPERUSER
from ..postgres.session import options, pinned
from .side import LONG_SECONDS, SETTINGS, Side

PROPERTIES = """
SELECT concat(format('TEMPLATE template0 ENCODING %%L LC_COLLATE %%L LC_CTYPE %%L',
        pg_encoding_to_char(encoding), datcollate, datctype),
    CASE datlocprovider WHEN 'i' THEN ' LOCALE_PROVIDER icu ICU_LOCALE ' WHEN 'b' THEN
        ' LOCALE_PROVIDER builtin BUILTIN_LOCALE ' ELSE ' LOCALE_PROVIDER libc' END,
    quote_literal(coalesce(to_jsonb(d) ->> 'daticulocale', to_jsonb(d) ->> 'datlocale')),
    ' ICU_RULES ' || quote_literal(to_jsonb(d) ->> 'daticurules')),
    (SELECT spcname FROM pg_tablespace WHERE oid = dattablespace)
FROM pg_database AS d WHERE datname = %s"""
REORDERED = """
SELECT c.oid::text FROM pg_class AS c
WHERE NOT relispartition AND relkind IN ('r', 'f') AND c.oid IN (SELECT inhrelid FROM pg_inherits)
AND ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)
<> ARRAY(SELECT attname
    FROM (SELECT inhparent, inhseqno FROM pg_inherits WHERE inhrelid = c.oid UNION ALL SELECT c.oid, 2000) AS part
    JOIN pg_attribute ON attrelid = inhparent AND attnum > 0 AND NOT attisdropped
    GROUP BY attname ORDER BY min(inhseqno * 2000 + attnum))"""
"""The tables whose columns CREATE TABLE ... INHERITS would put in another order: those of each parent come first."""
ONLY_FOR_AN_UPGRADE = re.compile(
    rb"^(SELECT pg_catalog\.binary_upgrade_|UPDATE pg_catalog\.pg_class\nSET relfrozenxid )([^';]|'[^']*')*;$",
    re.MULTILINE,
)
EXTENSIONS = """
SELECT e.oid::text, extname, (SELECT nspname FROM pg_namespace WHERE oid = extnamespace), rolname,
    NOT rolsuper AND EXISTS (
        SELECT FROM pg_depend AS part JOIN pg_shdepend AS owned USING (classid, objid)
        WHERE part.refobjid = e.oid AND part.deptype = 'e' AND owned.deptype = 'o' AND owned.refobjid = extowner
        AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database()))
FROM pg_extension AS e JOIN pg_roles AS r ON r.oid = extowner WHERE extname <> 'plpgsql'"""
"""The last column: its owner has its objects too, which takes a superuser."""
FIXED_SCHEMAS = """SELECT name, schema FROM pg_available_extension_versions JOIN pg_available_extensions USING (name)
WHERE version = default_version AND schema IS NOT NULL"""
"""A newer version may insist on another, as pg_cron does. The comparison shows whether any object has moved with it."""
INTERNAL_TRIGGERS = """
SELECT concat_ws(' ', tgfoid::regproc, 'of', pg_get_constraintdef(tgconstraint), 'between', tgrelid::regclass, 'and',
    tgconstrrelid::regclass) AS name, tgenabled,
    format('ALTER TABLE ONLY %s DISABLE TRIGGER %I', tgrelid::regclass, tgname) AS disable
FROM pg_trigger WHERE tgisinternal"""
"""Their own names contain an OID."""
ENTRY = re.compile(r"^(\d+); \d+ (\d+) (\w+)", re.MULTILINE)


def create_database(source: Side, copy: Side, database: str, name: str, *, tablespaces: bool = True) -> None:
    """Create an empty one that is like the source's, and admits only superusers."""
    [(properties, tablespace)] = source.ask(PROPERTIES, database)
    place = quoted(tablespace if tablespaces else "pg_default")
    copy.ask(f"CREATE DATABASE {quoted(name)} {properties} TABLESPACE {place} CONNECTION LIMIT 0", seconds=LONG_SECONDS)


@dataclass(frozen=True)
class Transfer:
    """From ``database`` on the source into the empty database ``name`` on the copy.

    :ivar tablespaces: False to put everything into the default one.
    """

    binaries: Path
    source: Side
    copy: Side
    database: str
    name: str
    tablespaces: bool = True

    def _program(self, program: str, *words: object, on: Side | None = None) -> str:
        argv, environment = [str(self.binaries / program), *map(str, words)], {}
        if on:
            login = {**on.login, "dbname": self.database if on is self.source else self.name}
            environment = {"PGOPTIONS": options(pinned() | SETTINGS), "PGPASSWORD": str(login.pop("password", ""))}
            argv.append(f"--dbname={connection_string(login)}")
        done = run(argv, timeout=LONG_SECONDS, env=environment)
        if done.rc:
            # The further lines of a command may have the password of a user mapping.
            said = re.sub(r"(?s)(Command was: [^\n]*).*", r"\1", done.stderr)
            raise PghaError(f"{program} has failed on the schema.", said=said)
        return done.stdout

    def _dump(self, path: Path, *words: str) -> list[tuple[str, str, str]]:
        """Return the number, the OID and the first word of each entry. SQL_ASCII cannot be converted."""
        [encoding] = self.source.column("SHOW server_encoding", database=self.database)
        chosen = ("--schema-only", "--no-subscriptions", "--quote-all-identifiers", f"--encoding={encoding}")
        self._program("pg_dump", *chosen, *words, "--format=custom", f"--file={path}", on=self.source)
        return ENTRY.findall(self._program("pg_restore", "--list", path))

    def _restore(self, dump: Path, numbers: list[str], *words: str, on: Side | None = None) -> None:
        chosen = dump.with_name("list")
        chosen.write_text("".join(f"{number};\n" for number in numbers), encoding="utf-8")
        places = () if self.tablespaces else ("--no-tablespaces",)
        self._program("pg_restore", "--exit-on-error", f"--use-list={chosen}", *places, *words, dump, on=on)

    def _restore_in_order(self, dump: Path, numbers: list[str]) -> None:
        """Create tables as pg_upgrade does: with all their columns, and only then as children."""
        script = dump.with_name("script")
        self._restore(dump, numbers, f"--file={script}")
        statements = ONLY_FOR_AN_UPGRADE.sub(b"", script.read_bytes())
        if b"SET relfrozenxid" in statements:
            raise PghaError("The output of pg_dump --binary-upgrade is not understood.")
        script.write_bytes(statements)
        self._program("psql", "--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", f"--file={script}", on=self.copy)

    def _extensions(self) -> Iterator[tuple[str, str]]:
        """Yield the OID and the transaction of each that pg_restore would get wrong. There is no ALTER ... OWNER."""
        fixed = dict(self.copy.ask(FIXED_SCHEMAS))
        for oid, name, space, role, as_superuser in self.source.ask(EXTENSIONS, database=self.database):
            if role == SUPERUSER and fixed.get(name, space) == space:
                continue
            create = f"CREATE EXTENSION {quoted(name)} SCHEMA {quoted(fixed.get(name, space))}"
            owner, right = quoted(role), f"CREATE ON DATABASE {quoted(self.name)}"
            give, take = f"GRANT {right} TO {owner}", f"REVOKE {right} FROM {owner}"
            if as_superuser:
                give, take = f"ALTER ROLE {owner} SUPERUSER", f"ALTER ROLE {owner} NOSUPERUSER"
            as_owner = f"SET ROLE {owner}; {create}; RESET ROLE"
            yield oid, as_owner if role == SUPERUSER else f"{give}; {as_owner}; {take}"

    def _disable_triggers(self) -> None:
        query = f"{QUOTE_ALL} {INTERNAL_TRIGGERS}"
        names = {plain(name) for name in self.source.column(f"{query} AND tgenabled = 'D'", database=self.database)}
        for name, _state, disable in self.copy.ask(query, database=self.name) if names else ():
            if plain(name) in names:
                self.copy.ask(disable, database=self.name)

    def run(self) -> None:
        """Copy it."""
        extensions, reordered = dict(self._extensions()), set(self.source.column(REORDERED, database=self.database))
        # pg_dump tries to disable those of partitions by their old names.
        internal = set(
            self.source.column("SELECT oid::text FROM pg_trigger WHERE tgisinternal", database=self.database)
        )
        special = {"EXTENSION": {*extensions}, "TABLE": reordered, "FOREIGN": reordered, "TRIGGER": internal}

        def kind_of(entry: tuple[str, str, str]) -> str:
            _number, oid, word = entry
            return word if oid in special.get(word, ()) else ""

        with tempfile.TemporaryDirectory() as directory:
            dump, exact = Path(directory, "dump"), Path(directory, "exact")
            # pg_restore grants last, but only among the entries of one call.
            entries = sorted(self._dump(dump), key=lambda entry: entry[2] == "ACL")
            exact_entries = self._dump(exact, "--binary-upgrade") if reordered else []
            tables = {oid: number for number, oid, word in exact_entries if word in ("TABLE", "FOREIGN")}
            for kind, group in itertools.groupby(entries, kind_of):
                if kind == "EXTENSION":
                    for _number, oid, _word in group:
                        self.copy.ask(extensions[oid], database=self.name, seconds=LONG_SECONDS)
                elif kind in ("TABLE", "FOREIGN"):
                    self._restore_in_order(exact, [tables[oid] for _number, oid, _word in group])
                elif not kind:
                    self._restore(dump, [number for number, _oid, _word in group], on=self.copy)
        self._disable_triggers()
