# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the put-back script that carries rows, large objects and the values of sequences."""

from __future__ import annotations

import shlex
import urllib.parse
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from ..common.errors import PghaError
from ..common.text.sql import literal
from .config import BackupConfig
from .database import Database

COLUMNS = """
SELECT quote_ident(attname), format_type(atttypid, atttypmod), attidentity = 'a' FROM pg_attribute
WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum
"""
KEYS = """
SELECT array_agg(quote_ident(attname) ORDER BY n), array_agg(CASE nspname WHEN 'pg_catalog' THEN oprname::text
    ELSE format('OPERATOR(%%I.%%s)', nspname, oprname) END ORDER BY n)
FROM pg_index CROSS JOIN unnest(indkey::int2[], indclass::oid[]) WITH ORDINALITY AS k (number, class, n)
JOIN pg_attribute ON attrelid = indrelid AND attnum = number JOIN pg_opclass AS c ON c.oid = class
JOIN pg_amop ON (amopfamily, amoplefttype, amoprighttype, amopstrategy) = (opcfamily, opcintype, opcintype, 3)
JOIN pg_operator AS o ON o.oid = amopopr JOIN pg_namespace AS s ON s.oid = oprnamespace
WHERE indrelid = %s::regclass AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
GROUP BY indexrelid, indisprimary, indnkeyatts HAVING bool_and(attnotnull) AND count(*) = indnkeyatts
ORDER BY indisprimary DESC, indexrelid
"""
"""The columns of each key, with the operators by which its index compares them."""
TRIGGERS = """
SELECT format('TRIGGER %%I', tgname), tgenabled = 'A' FROM pg_trigger
WHERE tgrelid = %s::regclass AND NOT tgisinternal AND tgenabled IN ('O', 'A')
UNION ALL SELECT format('RULE %%I', rulename), ev_enabled = 'A' FROM pg_rewrite
WHERE ev_class = %s::regclass AND ev_enabled IN ('O', 'A')
"""
CONSTRAINTS = """
WITH RECURSIVE family (id) AS (
    SELECT to_regclass(name)::oid FROM unnest(%s::text[]) AS name
    UNION SELECT inhparent FROM pg_inherits JOIN family ON inhrelid = id)
SELECT 'TABLE ' || conrelid::regclass, quote_ident(conname), pg_get_constraintdef(k.oid), convalidated,
    obj_description(k.oid, 'pg_constraint'), relowner,
    CASE contype WHEN 'c' THEN format('NOT (%%s)', pg_get_expr(conbin, conrelid))
    WHEN 'n' THEN (SELECT format('num_nulls(%%I) > 0', attname) FROM pg_attribute
        WHERE (attrelid, attnum) = (conrelid, conkey[1]))
    ELSE (SELECT format('ROW(%%s) IS NOT NULL AND NOT EXISTS (SELECT FROM %%s AS p WHERE (%%s) = (%%1$s))',
            string_agg('r.' || quote_ident(r.attname), ', '), confrelid::regclass,
            string_agg('p.' || quote_ident(p.attname), ', '))
        FROM unnest(conkey, confkey) AS pair (own, other), pg_attribute AS r, pg_attribute AS p
        WHERE (r.attrelid, r.attnum, p.attrelid, p.attnum) = (conrelid, own, confrelid, other)) END
FROM pg_constraint AS k JOIN family ON conrelid = id JOIN pg_class AS c ON c.oid = id, to_regclass(%s) AS target
WHERE coninhcount = 0 AND CASE WHEN contype = 'c' OR contype = 'n' AND NOT convalidated
    THEN NOT connoinherit OR id = target ELSE id = target AND contype = 'f' AND conparentid = 0 AND relkind = 'r' END
"""
"""Those that apply to a table, each with the condition on a row ``r`` that breaks it."""
DOMAINS = """
WITH RECURSIVE used (type, value) AS (
    SELECT atttypid, quote_ident(attname) FROM pg_attribute WHERE attrelid = %s::regclass AND attnum > 0
    UNION SELECT CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END,
        CASE typtype WHEN 'd' THEN value ELSE format('unnest(%%s)', value) END
    FROM used JOIN pg_type AS t ON t.oid = type WHERE typtype = 'd' OR typcategory = 'A' AND t.oid >= 16384)
SELECT type::regtype::text, value FROM used JOIN pg_type AS t ON t.oid = type WHERE typtype = 'd'
"""
DOMAIN_CONSTRAINTS = """
SELECT 'DOMAIN ' || contypid::regtype, quote_ident(conname), pg_get_constraintdef(k.oid), convalidated,
    obj_description(k.oid, 'pg_constraint'), typowner, format('NOT (%%s)', pg_get_expr(conbin, 0))
FROM pg_constraint AS k JOIN pg_type AS t ON t.oid = contypid WHERE contype = 'c' AND contypid = to_regtype(%s)
"""
FORMATS = {"datestyle": "ISO", "intervalstyle": "postgres", "extra_float_digits": "3", "statement_timeout": "0"}
"""On both sides of the pipe."""
LARGE_OBJECTS = """DO $$
DECLARE object record; granted record;
BEGIN
    FOR object IN SELECT * FROM pg_temp.objects AS o
    WHERE NOT EXISTS (SELECT FROM pg_largeobject_metadata WHERE oid = o.oid) LOOP
        PERFORM lo_create(object.oid);
        PERFORM lo_put(loid, pageno::bigint * current_setting('block_size')::int / 4, data)
        FROM pg_temp.pages WHERE loid = object.oid;
        EXECUTE format('ALTER LARGE OBJECT %s OWNER TO %s', object.oid, object.lomowner::regrole);
        FOR granted IN SELECT * FROM aclexplode(object.lomacl) LOOP
            EXECUTE format('GRANT %s ON LARGE OBJECT %s TO %s %s', granted.privilege_type, object.oid,
                coalesce(nullif(granted.grantee, 0)::regrole::text, 'PUBLIC'),
                CASE WHEN granted.is_grantable THEN 'WITH GRANT OPTION' END);
        END LOOP;
    END LOOP;
END $$;"""


def uri(database: str) -> str:
    """Return the name of a database in a form that psql takes whatever it contains."""
    return "postgresql:///" + urllib.parse.quote(database, safe="")


def comment(text: str) -> str:
    """Return text, which may contain names, as a comment."""
    return "\n".join(f"-- {line}" for line in text.splitlines())


class Load(NamedTuple):
    """A COPY, whose source is known only after the delivery.

    :ivar within: the schema and the name of ``table``, unquoted.
    """

    into: str
    table: str
    columns: str
    within: tuple[str, str] = ("", "")


@dataclass(frozen=True)
class Source:
    """Where the rows have been delivered: to ``file``, or else to ``database``.

    :ivar moved: the tables whose rows are in another one there.
    :ivar failed: the OIDs of the objects that could not be created there.
    """

    config: BackupConfig
    database: str
    file: str
    moved: Mapping[str, str] = field(default_factory=dict)
    failed: Sequence[int] = ()

    def statement(self, load: Load, copy: Database) -> str:
        """Return the COPY. The server runs its program as postgres."""
        config = self.config
        if self.file:
            schema, name = load.within
            restore = [
                config.instance.binaries / "pg_restore",
                "--data-only",
                "--strict-names",
                f"--schema={schema}",
                f"--table={name}",
            ]
            restore += ["--file=-", copy.stored(self.file)]
            only_rows = shlex.join(["sed", r"1,/ FROM stdin;$/d; /^\\\.$/,$d"])
            words = ["bash", "-o", "pipefail", "-c", f"{shlex.join(map(str, restore))} | {only_rows}"]
        else:
            options = " ".join(f"-c {name}={value}" for name, value in {**FORMATS, "role": "none"}.items())
            words = [
                "env",
                f"PGOPTIONS={options}",
                f"PGCLIENTENCODING={copy.server_encoding}",
                config.instance.program("psql"),
            ]
            words += [
                "-Xq",
                "-h",
                config.instance.socket_directory,
                "-p",
                str(config.instance.port),
                "-U",
                "postgres",
                uri(self.database),
            ]
            words += [
                "-c",
                f"COPY (SELECT {load.columns} FROM ONLY {self.moved.get(load.table, load.table)}) TO STDOUT",
            ]
        program, tag = shlex.join(words), "$sh$"
        while tag in program:
            tag = f"{tag[:-1]}h$"
        columns = f" ({load.columns})" if load.columns else ""
        return (
            f"COPY {load.into}{columns} FROM PROGRAM\n    {tag}{program}{tag}\n    (ENCODING '{copy.server_encoding}');"
        )


class Constraint(NamedTuple):
    """One of the live database.

    :ivar of: TABLE or DOMAIN, and its name.
    """

    of: str
    name: str
    definition: str
    valid: bool
    remark: str | None
    owner: int
    breach: str

    def drop(self) -> str:
        """Return the statement that lifts it."""
        return f"ALTER {self.of} DROP CONSTRAINT {self.name};"

    def add(self) -> str:
        """Return those that apply it to later rows."""
        add = f"ALTER {self.of} ADD CONSTRAINT {self.name} {self.definition.removesuffix(' NOT VALID')} NOT VALID;"
        remark = (
            f"\nCOMMENT ON CONSTRAINT {self.name} ON {self.of.removeprefix('TABLE ')} IS {literal(self.remark or '')};"
        )
        return add + remark if self.remark else add


def _is_broken(copy: Database, constraint: Constraint, rows: str) -> bool:
    copy.rows("SAVEPOINT trial")
    try:
        return bool(copy.rows(f"SELECT FROM {rows} AS r WHERE {constraint.breach} LIMIT 1"))
    except PghaError:
        # It uses something that is newer than the copy. The script will find out.
        return False
    finally:
        copy.rows("ROLLBACK TO trial; RELEASE trial")


def broken_domains(copy: Database, live: Database, table: str) -> list[Constraint]:
    """Return the checks of live domains that the recovered rows of a table break."""
    return [
        constraint
        for domain, value in copy.rows(DOMAINS, table)
        for constraint in map(Constraint._make, live.rows(DOMAIN_CONSTRAINTS, domain))
        if _is_broken(copy, constraint, f"(SELECT {value} AS value FROM ONLY {table})")
    ]


def obstacles(copy: Database, live: Database, table: str, ancestors: Sequence[str], *, new: bool) -> list[Constraint]:
    """Return the live constraints that the recovered rows of a table break, or that a new one lacks at first."""
    own = copy.column(
        "SELECT quote_ident(conname) FROM pg_constraint WHERE conrelid = %s::regclass AND convalidated", table
    )
    return [
        constraint
        for constraint in map(Constraint._make, live.rows(CONSTRAINTS, [table, *ancestors], table))
        if (new and constraint.name not in own) or _is_broken(copy, constraint, f"ONLY {table}")
    ]


def columns_of(database: Database, table: str, suffix: str = "") -> str:
    """Return those that COPY can fill."""
    return ", ".join(name + suffix for name in database.column(COLUMNS, table))


def set_sequence(copy: Database, name: str, *, new: bool) -> str:
    """Return the statement after which it repeats no recovered value. One that exists never goes back."""
    ((value, called, step, cycles),) = copy.rows(
        f"SELECT last_value, is_called, seqincrement, seqcycle FROM {name}, pg_sequence "
        f"WHERE seqrelid = {literal(name)}::regclass"
    )
    statement = f"SELECT setval({literal(name)}, {value}, {str(called).lower()})"
    if new:
        return f"{statement};"
    behind = f"last_value {'<' if step > 0 else '>'} {value} OR last_value = {value} AND NOT is_called"
    return f"{statement} FROM {name} WHERE {behind};" if called and not cycles else ""


def large_objects() -> list[str | Load]:
    """Return the statements that create those of the delivered database that the live one lacks."""
    return [
        "CREATE TEMP TABLE objects (oid oid, lomowner oid, lomacl aclitem[]);",
        Load("pg_temp.objects", "pg_largeobject_metadata", "oid, lomowner, lomacl"),
        "CREATE TEMP TABLE pages (loid oid, pageno int, data bytea, PRIMARY KEY (loid, pageno));",
        Load("pg_temp.pages", "pg_largeobject", "loid, pageno, data"),
        LARGE_OBJECTS,
    ]


def _text(alias: str, columns: Sequence[str]) -> str:
    """Values that only compare as equal, as ``1 mon`` and ``30 days`` do, differ as text."""
    return f'ROW({", ".join(f"{alias}.{column}" for column in columns)})::text COLLATE "C"'


@dataclass
class Merge:
    """The statements that add their missing rows to tables that still exist.

    :ivar staging: fills a temporary table for each with the rows that it does not have. It blocks no client.
    """

    copy: Database
    live: Database
    staging: list[str | Load] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    _inserts: list[str] = field(default_factory=list)
    _counts: list[str] = field(default_factory=list)
    _updates: list[str] = field(default_factory=list)
    _switches: list[tuple[str, str]] = field(default_factory=list)

    def add(self, table: str, within: tuple[str, str], *, partitioned: bool) -> None:
        """Include a table. It may have been partitioned since."""
        old, now = self.copy.column(COLUMNS, table), {name: rest for name, *rest in self.live.rows(COLUMNS, table)}
        if gone := [name for name in old if name not in now]:
            self.notes.append(f"NOT PUT BACK are the columns that {table} no longer has: {', '.join(gone)}.")
        if not (common := [name for name in old if name in now]):
            return
        number, only = len(self._inserts) + 1, table if partitioned else f"ONLY {table}"
        staged, listed = f"pg_temp.rows_{number}", ", ".join(common)
        types = ", ".join(f"{name} {now[name][0] if name in now else 'text'}" for name in old)
        self.staging += [comment(table), f"CREATE TEMP TABLE rows_{number} ({types});"]
        self.staging += [Load(staged, table, ", ".join(old), within), f"ANALYZE {staged};"]
        insert = f"INSERT INTO {table} ({listed}) OVERRIDING SYSTEM VALUE\n    SELECT {listed} FROM {staged} AS was"
        if key := next((one for one in self.live.rows(KEYS, table) if set(one[0]) <= set(common)), None):
            same = " AND ".join(f"now.{name} {equals} was.{name}" for name, equals in zip(*key, strict=True))
            equal = f"{_text('now', common)} = {_text('was', common)}"
            self.staging.append(f"DELETE FROM {staged} AS was USING {only} AS now\n    WHERE {same} AND {equal};")
            insert += f" WHERE NOT EXISTS (SELECT FROM {only} AS now WHERE {same})"
            if values := ", ".join(f"{name} = was.{name}" for name in common if not now[name][1]):
                self._updates.append(
                    f"UPDATE {only} AS now SET {values}\n    FROM {staged} AS was WHERE {same} AND NOT {equal};"
                )
        else:
            self.notes.append(f"{table} has no key, so a row that was changed since comes back beside its new version.")
            was = _text("was", common)
            self.staging.append(
                f"DELETE FROM {staged} WHERE ctid IN (SELECT place\n"
                f"    FROM (SELECT ctid, {was}, row_number() OVER (PARTITION BY {was})\n"
                f"        FROM {staged} AS was) AS was (place, line, n)\n"
                f"    JOIN (SELECT {_text('now', common)}, count(*)\n"
                f"        FROM {only} AS now GROUP BY 1) AS now (line, copies) USING (line)\n"
                "    WHERE n <= copies);"
            )
        self._inserts.append(f"added_{number} AS ({insert} RETURNING 1)")
        self._counts.append(
            f'SELECT {literal(table)} AS "table", count(*) AS "rows put back",\n'
            f'    (SELECT count(*) FROM {staged}) - count(*) AS "rows changed since" FROM added_{number}'
        )
        self._switches += [
            (f"ALTER TABLE {only} DISABLE {name};", f"ALTER TABLE {only} ENABLE {'ALWAYS ' if always else ''}{name};")
            for name, always in self.live.rows(TRIGGERS, table, table)
        ]

    def statements(self) -> list[str]:
        """Return those that write. Foreign keys are checked at the end of a statement, so one inserts all rows."""
        if not self._inserts:
            return []
        return [
            *(off for off, _on in self._switches),
            "SET LOCAL session_replication_role = origin;",
            "WITH " + ",\n".join(self._inserts) + "\n" + "\nUNION ALL ".join(self._counts) + ";",
            *([r"\if :changed_rows", *self._updates, r"\endif"] if self._updates else []),
            "SET CONSTRAINTS ALL IMMEDIATE;",
            "SET LOCAL session_replication_role = replica;",
            *(on for _off, on in self._switches),
        ]
