# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the script that puts recovered tables back into the live database. The operator reads and runs it.

It compares the private copy with the live database by name. What is missing is created, and a table that still exists
gets the rows that it lacks. See docs/adr/backups.md.
"""

from __future__ import annotations

import collections
import itertools
from collections.abc import Collection, Iterable, Sequence

from . import isolation
from . import put_back_rows as rows
from .database import Database
from .postponed import Postponed, Step, with_settings
from .put_back_rows import Constraint, Load, Source, comment
from .schema_dump import Entry, SchemaDump
from .selection import Choice, Object, reachable, said

IDENTITIES = "SELECT oid, (pg_identify_object(tableoid, oid, 0)).identity FROM {} WHERE oid >= 16384"
RELATIONS = """
SELECT c.oid, c.oid::regclass::text, relkind, relispartition, nspname::text, relname::text
FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace WHERE c.oid >= 16384 ORDER BY 2
"""
KEYS_OF_PARTITIONED = """
SELECT k.oid FROM pg_constraint AS k JOIN pg_class AS c ON c.oid = conrelid WHERE contype = 'f' AND relkind = 'p'
"""
CASCADES = """
SELECT DISTINCT conrelid::regclass::text FROM pg_constraint WHERE contype = 'f' AND confdeltype IN ('c', 'n', 'd')
    AND conparentid = 0 AND confrelid = ANY (%s::oid[]) AND conrelid <> ALL (%s::oid[])
"""
DEFAULTS = """
SELECT DISTINCT adrelid::regclass::text, attname::text,
    format('ALTER TABLE ONLY %%s ALTER %%I SET DEFAULT %%s;', adrelid::regclass, attname, pg_get_expr(adbin, adrelid))
FROM pg_attrdef AS d JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
JOIN pg_depend ON classid = d.tableoid AND objid = d.oid WHERE attgenerated = '' AND refobjid = ANY (%s::oid[])
"""
TYPED_COLUMNS = """
SELECT attrelid::regclass::text, attname::text FROM pg_attribute JOIN pg_type AS t ON t.oid = atttypid
LEFT JOIN pg_type AS element ON element.oid = t.typelem
WHERE attnum > 0 AND ARRAY[t.oid, t.typrelid, element.oid, element.typrelid] && %s::oid[]
"""
HAS_DEFAULT = "SELECT atthasdef FROM pg_attribute WHERE attrelid = to_regclass(%s) AND attname = %s"
DEFAULT_PRIVILEGES = """
SELECT format('%s REVOKE %s ON %s FROM %s;', start, privilege_type, kind, name),
    format('%s GRANT %s ON %s TO %s%s;', start, privilege_type, kind, name,
        CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END)
FROM pg_default_acl, aclexplode(defaclacl), coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC') AS name,
    concat('ALTER DEFAULT PRIVILEGES', ' IN SCHEMA ' || nullif(defaclnamespace, 0)::regnamespace) AS start,
    (VALUES ('r', 'TABLES'), ('S', 'SEQUENCES'), ('f', 'FUNCTIONS'), ('T', 'TYPES'),
        ('n', 'SCHEMAS')) AS kinds (letter, kind)
WHERE defaclrole = 'postgres'::regrole AND grantee <> defaclrole AND defaclobjtype::text = letter
    AND (grantee <> 0 OR defaclnamespace <> 0 OR letter NOT IN ('f', 'T'))
"""
"""They would give the new objects privileges that the old ones did not have."""
WITHOUT_PATH = """
SELECT oid::regprocedure::text FROM pg_proc
WHERE oid >= 16384 AND NOT EXISTS (SELECT FROM unnest(proconfig) AS line WHERE line ~ '^search_path=')
"""
SUBSCRIBED = "SELECT srrelid::regclass::text FROM pg_subscription_rel WHERE srrelid = ANY (%s::oid[])"
AFTER_THE_ROWS = (
    "CHECK CONSTRAINT",
    "FK CONSTRAINT",
    "INDEX ATTACH",
    "TRIGGER",
    "EVENT TRIGGER",
    "POLICY",
    "ROW SECURITY",
    "RULE",
    "STATISTICS",
    "PUBLICATION",
    "COMMENT",
    "SECURITY LABEL",
    "ACL",
    "DEFAULT ACL",
)
SESSION = {
    **rows.FORMATS,
    "role": "none",
    "search_path": "''",
    "standard_conforming_strings": "on",
    "check_function_bodies": "off",
    "xmloption": "content",
    "client_min_messages": "warning",
    "default_transaction_read_only": "off",
    "default_transaction_isolation": "'read committed'",
    "lock_timeout": "'10s'",
    # No event trigger fires, so nothing is added to what is put back.
    "session_replication_role": "replica",
}
USAGE = """Run it on the primary, as postgres: psql -X -f <this file>
Up to COMMIT it is one transaction, and an error changes nothing. It fires no trigger and no event trigger.
A table that still exists gets every row that it lacks, also one that was deleted on purpose since.
  -v changed_rows=on     also gives the rows that were changed since their old values
  -v definitions=on      also creates what such a table has lost, as listed below"""


def _section(title: str, parts: Iterable[str | Load]) -> list[str | Load]:
    filled = [part for part in parts if part]
    return [f"\n{comment(f'==== {title}')}", *filled] if filled else []


class Definitions:
    """Which entries of the copy's schema the live database lacks, and can get.

    :ivar wanted: what the chosen objects need, and what ``DROP ... CASCADE`` has removed with them.
    :ivar optional: what depends on a chosen table that still exists. It may have been dropped on purpose.
    :ivar blocked: what belongs to either, but needs a table that was not recovered.
    :ivar unrelated: all other missing objects.
    """

    def __init__(self, dump: SchemaDump, copy: Database, live: Database, choice: Choice) -> None:
        self._entries = {entry.number: entry for entry in dump.entries if not entry.is_a("DATABASE")}
        self._objects, self._names, missing = dict[int, Object](), dict[int, str](), set[int]()
        for number in {entry.catalog for entry in self._entries.values()} - {0}:
            (catalog,) = copy.column("SELECT %s::regclass::text", number)
            then, now = (dict(side.rows(IDENTITIES.format(catalog))) for side in (copy, live))
            existing = set(now.values())
            for entry in self._entries.values():
                if entry.catalog == number and entry.oid in then:
                    self._objects[entry.number], self._names[entry.number] = (catalog, entry.oid), then[entry.oid]
                    missing |= {entry.number} if then[entry.oid] not in existing else set()
        self._open = missing | {number for number, entry in self._entries.items() if not entry.catalog}
        self._needs, self._users = (collections.defaultdict[int, set[int]](set) for _side in range(2))
        for entry in self._entries.values():
            for other in self._needs_of(entry):
                self._needs[entry.number].add(other)
                self._users[other].add(entry.number)
        absent = {
            one for one in missing if self._entries[one].is_a("TABLE") and self._objects[one] not in choice.needed
        }
        delivered = {
            one for one, its in self._objects.items() if its in choice.needed and self._entries[one].is_a("SEQUENCE")
        }
        self._impossible = reachable(absent, lambda one: (self._users[one] & self._open) - delivered)
        chosen = {one for one, its in self._objects.items() if its in choice.whole}
        wanted = self._with_relatives(chosen & missing)
        lost = {user for one in chosen - missing for user in self._users[one] & missing}
        optional = self._with_relatives(lost) - wanted
        near = {other for one in wanted | optional for other in self._users[one] | self._needs[one]} | lost
        blocked = near & missing & self._impossible
        self.wanted, self.optional = self._listed(wanted), self._listed(optional)
        self.blocked, self.unrelated = self._listed(blocked), self._listed(missing - wanted - optional - blocked)

    def _needs_of(self, entry: Entry) -> list[int]:
        needs = [other for other in entry.needs if other in self._entries]
        if entry.is_a("SEQUENCE OWNED BY"):
            # pg_dump records the table for the sequence only.
            return [*needs, *(table for other in needs for table in self._needs_of(self._entries[other]))]
        return needs

    def _with_relatives(self, start: set[int]) -> set[int]:
        possible = self._open - self._impossible
        return reachable(start & possible, lambda one: (self._needs[one] | self._users[one]) & possible)

    def _listed(self, numbers: Collection[int]) -> list[Entry]:
        return [entry for number, entry in self._entries.items() if number in numbers]

    def objects(self, entries: Iterable[Entry]) -> set[Object]:
        """Return their objects."""
        return {self._objects[entry.number] for entry in entries if entry.number in self._objects}

    def names(self, entries: Iterable[Entry]) -> list[str]:
        """Return the names of those."""
        return [self._names[entry.number] for entry in entries if entry.number in self._names]

    def split_off(self, entries: Sequence[Entry], oids: Collection[int]) -> tuple[list[Entry], list[Entry]]:
        """Return the other entries, and those for these keys and indexes, with what depends on them."""
        apart = reachable(
            (one.number for one in entries if one.is_a("FK", "INDEX", "CONSTRAINT") and one.oid in oids),
            self._users.__getitem__,
        )
        return [one for one in entries if one.number not in apart], [one for one in entries if one.number in apart]


class Script:
    """One, which is planned while the copy still has all of its tables.

    :ivar notes: what the operator has to know of it.
    """

    def __init__(self, dump: SchemaDump, copy: Database, live: Database, choice: Choice, postponed: Postponed) -> None:
        self._dump, self._copy, self._choice, self._postponed = dump, copy, choice, postponed
        self._definitions = definitions = Definitions(dump, copy, live, choice)
        self._new, self._merge = definitions.objects(definitions.wanted), rows.Merge(copy, live)
        self._large_objects = list[str | Load]()
        self._loads, self._analyzed, self._sequences = list[Load](), list[str](), list[str]()
        self._lifted = {when: dict[Constraint, None]() for when in ("first", "before the tables", "last")}
        places = "SELECT spcname FROM pg_tablespace"
        self._options = [] if set(copy.column(places)) <= set(live.column(places)) else ["--no-tablespaces"]
        self.notes = list[str]()
        # That runs the application's checks.
        copy.rows("BEGIN")
        try:
            isolation.close(copy)
            self._plan_relations(live)
        finally:
            copy.rows("ROLLBACK")
        self._defaults = self._plan_columns(live)
        self._privileges = live.rows(DEFAULT_PRIVILEGES) if self._new else []
        plain = set(live.column(WITHOUT_PATH))
        self._borrowed = [
            step
            for step in postponed.resets
            if step.on in choice.needed and copy.column("SELECT %s::regprocedure::text", step.on[1])[0] in plain
        ]
        # What may fail comes after the commit. These keys cannot be NOT VALID.
        self._doubtful = set(copy.column(KEYS_OF_PARTITIONED))
        self._live_objects = set(live.column("SELECT oid FROM pg_largeobject_metadata"))
        self._validations = [self._validation(one) for one in self._constraints() if one.valid]
        self._note_omissions()

    def _plan_relations(self, live: Database) -> None:
        copy, kinds = self._copy, {name: kind for _oid, name, kind, *_more in live.rows(RELATIONS)}
        self._merged = dict[int, str]()
        for oid, name, kind, is_partition, schema, own in copy.rows(RELATIONS):
            new = ("pg_class", oid) in self._new
            if kind == "S" and (new or (("pg_class", oid) in self._choice.needed and kinds.get(name) == "S")):
                self._sequences.append(rows.set_sequence(copy, name, new=new))
            if kind not in "rp" or not (new or ("pg_class", oid) in self._choice.whole):
                continue
            if new:
                self._analyzed.append(f"ANALYZE {name};" if kind == "r" else "")
                self._loads += [Load(name, name, rows.columns_of(copy, name), (schema, own))] if kind == "r" else []
            elif kinds.get(name) in ("r", "p"):
                self._merged[oid] = name
                if kind == "r":
                    self._merge.add(name, (schema, own), partitioned=kinds[name] == "p")
            else:
                self.notes.append(f"NOT PUT BACK is {name}, which is no longer a table.")
                continue
            parents = self._postponed.parents
            ancestors = [parent for one in reachable([oid], parents.__getitem__) for parent in parents[one].values()]
            self._lifted["first"] |= dict.fromkeys(rows.broken_domains(copy, live, name))
            # An heir has the checks of its parent from the start.
            when = "before the tables" if new and not is_partition else "last"
            self._lifted[when] |= dict.fromkeys(rows.obstacles(copy, live, name, ancestors if new else [], new=new))
        for constraint in self._lifted["before the tables"]:
            self._lifted["last"].pop(constraint, None)

    def _plan_columns(self, live: Database) -> list[str]:
        """CASCADE also takes defaults and columns from other tables, and pg_dump has no entry for those."""
        oids = [oid for _catalog, oid in self._new]
        tables = set(live.column("SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'p')"))
        gone = [
            f"{table}.{column}"
            for table, column in self._copy.rows(TYPED_COLUMNS, oids)
            if table in tables and not live.rows(HAS_DEFAULT, table, column)
        ]
        self.notes += said("NOT PUT BACK are the columns that were dropped with their type", gone)
        return [
            sql
            for table, name, sql in self._copy.rows(DEFAULTS, oids)
            if live.column(HAS_DEFAULT, table, name) == [False]
        ]

    def _constraints(self) -> list[Constraint]:
        return [constraint for lifted in self._lifted.values() for constraint in lifted]

    def _note_omissions(self) -> None:
        copy, definitions = self._copy, self._definitions
        whole, new = (
            [oid for catalog, oid in some if catalog == "pg_class"] for some in (self._choice.whole, self._new)
        )
        functions = [entry for entry in definitions.unrelated if entry.is_a("FUNCTION", "PROCEDURE")]
        lists = {
            "The script locks their tables to lift, and adds again as NOT VALID, the constraints": [
                f"{one.name} of {one.of.partition(' ')[2]}" for one in self._constraints()
            ],
            "Only with -v definitions=on it creates": definitions.names(definitions.optional),
            "NOT PUT BACK, for lack of a table that was not chosen, are": definitions.names(definitions.blocked),
            "NOT PUT BACK are other missing functions, which a trigger may call": definitions.names(functions),
            "A DELETE may also have changed these tables, which were not chosen": copy.column(
                CASCADES, list(self._merged), whole
            ),
            "Run ALTER SUBSCRIPTION ... REFRESH PUBLICATION afterwards for": copy.column(SUBSCRIBED, new),
        }
        self.notes += [*(line for title, names in lists.items() for line in said(title, names)), *self._merge.notes]

    def _statements(self, entries: Sequence[Entry]) -> str:
        return self._dump.statements(entries, *self._options)

    def _steps(self, steps: Iterable[Step], entries: Iterable[Entry]) -> list[str]:
        objects = self._definitions.objects(entries)
        return [step.sql for step in steps if step.on in objects]

    def _after_commit(self, entries: Sequence[Entry]) -> list[str]:
        postponed = self._postponed
        late = self._definitions.split_off(entries, self._doubtful)[1]
        steps = self._steps([*postponed.checks, *postponed.keys, *postponed.refreshes], entries)
        return [self._statements(late), *(f"BEGIN;\n{sql}\nCOMMIT;" for sql in steps)]

    def _validation(self, constraint: Constraint) -> str:
        validate = f"ALTER {constraint.of} VALIDATE CONSTRAINT {constraint.name};"
        return f"BEGIN;\n{with_settings(self._postponed.settings(constraint.owner), validate)}\nCOMMIT;"

    def _optional(self) -> list[str]:
        entries = self._definitions.optional
        early = self._statements(self._definitions.split_off(entries, self._doubtful)[0])
        resets = self._steps(self._postponed.resets, entries)
        return [r"\if :definitions", early, *resets, *self._after_commit(entries), r"\endif"] if entries else []

    def _transaction(self) -> list[str | Load]:
        postponed, wanted = self._postponed, self._definitions.wanted
        entries = self._definitions.split_off(wanted, self._doubtful)[0]
        # A partition that is attached late gets no second set of indexes, and its parent is locked briefly.
        rest = [one for one in entries if one.is_a("TABLE ATTACH")] + [
            one for one in entries if one.is_a(*AFTER_THE_ROWS)
        ]
        late = set(rest)
        early = [one for one in entries if one not in late]
        # A view that groups by a primary key comes after the first index.
        tables = list(itertools.takewhile(lambda one: not one.is_a("INDEX", "CONSTRAINT"), early))
        indexes = early[len(tables) :]
        lifts = {when: [one.drop() for one in lifted] for when, lifted in self._lifted.items()}
        preparations = [
            *(postponed.paths[step.on[1]] for step in self._borrowed),
            *(off for off, _on in self._privileges),
        ]
        return [
            *_section("Until the end of the transaction", [*preparations, *lifts["first"]]),
            *_section(
                "The rows that existing tables lack. To put back fewer, delete from rows_<n>", self._merge.staging
            ),
            *_section("Missing objects", [*lifts["before the tables"], self._statements(tables)]),
            *_section("Their rows and indexes", [*self._loads, self._statements(indexes), *self._analyzed]),
            *_section("Missing large objects", self._large_objects),
            *_section("Existing tables get their rows", [*lifts["last"], *self._merge.statements()]),
            *_section("Partitions, foreign keys, triggers and privileges", [self._statements(rest), *self._defaults]),
            *_section("Lifted constraints", [one.add() for one in self._constraints()]),
            *_section("Inheritance, with the columns in their order", self._steps(postponed.heirs, wanted)),
            *_section("Sequences", self._sequences),
            *_section(
                "As before the transaction",
                [
                    *(step.sql for step in self._borrowed),
                    *self._steps([*postponed.resets, *postponed.revokes], wanted),
                    *(on for _off, on in self._privileges),
                ],
            ),
        ]

    def finish(self, *, from_file: bool) -> None:
        """Complete it with the large objects that the pruned copy has kept."""
        lost = set(self._copy.column("SELECT oid FROM pg_largeobject_metadata")) - self._live_objects
        if lost and from_file:
            self.notes.append(f"NOT PUT BACK from a file are {len(lost)} missing large objects.")
        elif lost:
            self._large_objects = rows.large_objects()

    def content(self, title: str, source: Source) -> bytes:
        """Return the file. The copy may be closed by now."""
        copy, wanted = self._copy, self._definitions.wanted
        self._doubtful |= set(source.failed)
        plan = [
            *said("It creates", self._definitions.names(wanted)),
            *said("It adds the missing rows to", list(self._merged.values())),
        ]
        parts = [
            comment("\n".join([copy.stored(title), USAGE, "", *plan, *self.notes])),
            r"\set ON_ERROR_STOP on",
            r"\set QUIET on",
            *(f"\\if :{{?{name}}}\n\\else\n\\set {name} off\n\\endif" for name in ("changed_rows", "definitions")),
            rf"\connect -reuse-previous=on {rows.uri(copy.name)}",
            *(f"SET {name} = {value};" for name, value in {"client_encoding": copy.encoding, **SESSION}.items()),
            "BEGIN;",
            *self._transaction(),
            "\nCOMMIT;",
            r"\echo The rows are back. After an error below, that object is NOT VALID, missing or empty.",
            r"\set ON_ERROR_STOP off",
            r"\out /dev/null",
            *_section("Validations and materialized views", [*self._after_commit(wanted), *self._validations]),
            *_section("What existing tables have lost", self._optional()),
        ]
        lines = (source.statement(part, copy) if isinstance(part, Load) else part for part in parts)
        return "\n".join([*lines, ""]).encode(copy.codec)
