# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes out of a private copy what a dump would load wrongly or not at all, and has the steps that add it afterwards.

pg_dump creates checks before the rows, puts an heir's inherited columns first, and has functions and materialized views
run without the application's settings.
"""

from __future__ import annotations

import collections
import functools
import graphlib
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from ..common.text.sql import literal
from ..postgres.config.result_settings import OF_VALUES, of_role
from .database import Database
from .selection import Object, said

SERVER_SETTINGS = """
SELECT lower(name), coalesce((SELECT setting FROM pg_file_settings AS f WHERE lower(f.name) = lower(s.name)
    ORDER BY seqno DESC LIMIT 1), boot_val)
FROM pg_settings AS s
WHERE lower(name) IN ('timezone', 'datestyle', 'intervalstyle', 'extra_float_digits', 'bytea_output', 'search_path')
"""
"""Those that change a result, and that our sessions pin or that the role postgres may have set."""
OWN_SETTINGS = f"SELECT name, value FROM {of_role('%s', OF_VALUES)} ORDER BY rank"
PARENTS = "SELECT inhrelid, inhparent, inhparent::regclass::text FROM pg_inherits ORDER BY inhseqno"
COLUMNS = """
SELECT attrelid, attrelid::regclass::text, attname::text, attislocal
FROM pg_attribute JOIN pg_class AS c ON c.oid = attrelid
WHERE attnum > 0 AND NOT attisdropped AND relkind IN ('r', 'f') AND NOT relispartition AND relpersistence <> 't'
    AND (relhassubclass OR attrelid IN (SELECT inhrelid FROM pg_inherits))
ORDER BY attnum
"""
INHERITED = "SELECT conname::text FROM pg_constraint WHERE conrelid = %s AND NOT conislocal"
CONSTRAINTS = r"""
SELECT k.oid, conislocal, contype = 'f', coalesce(relowner, typowner),
    format('the %s %I of %s', CASE contype WHEN 'f' THEN 'foreign key' ELSE 'check' END, conname, name),
    format('ALTER %s %s VALIDATE CONSTRAINT %I;', CASE contypid WHEN 0 THEN 'TABLE' ELSE 'DOMAIN' END, name, conname)
FROM pg_constraint AS k LEFT JOIN pg_class AS c ON c.oid = conrelid LEFT JOIN pg_type AS t ON t.oid = contypid,
    coalesce(c.oid::regclass::text, t.oid::regtype::text) AS name
WHERE k.oid >= 16384 AND convalidated AND relpersistence IS DISTINCT FROM 't' AND NOT EXISTS (
    SELECT FROM pg_depend WHERE deptype = 'e'
    AND (classid, objid) IN (('pg_class'::regclass, conrelid), ('pg_type'::regclass, contypid)))
AND (contype = 'f' AND conparentid = 0 AND relkind = 'r' OR contype = 'c' AND (
    conbin::text ~ 'SQLVALUEFUNCTION|COERCEVIAIO' OR EXISTS (
        SELECT FROM regexp_matches(conbin::text, 'funcid (\d+)', 'g') AS id JOIN pg_proc AS p ON p.oid = id[1]::oid
        WHERE provolatile <> 'i' OR p.oid >= 16384 AND probin IS NULL)))
ORDER BY 5
"""
"""Foreign keys, and the checks whose result can depend on more than the row. Before PostgreSQL 18, the foreign key of a
partitioned table cannot be NOT VALID."""
FUNCTIONS = """
SELECT p.oid, p.oid::regprocedure::text, proowner, nspname::text
FROM pg_proc AS p JOIN pg_namespace AS n ON n.oid = pronamespace JOIN pg_language AS l ON l.oid = prolang
WHERE p.oid >= 16384 AND prokind = 'f' AND lanname NOT IN ('c', 'internal') AND prosrc <> '' AND nspname !~ '^pg_temp'
    AND NOT EXISTS (SELECT FROM unnest(proconfig) AS line WHERE line ~ '^search_path=')
    AND p.oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND classid::regclass::text
        IN ('pg_class', 'pg_attrdef', 'pg_constraint', 'pg_operator', 'pg_statistic_ext'))
    AND p.oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')
"""
"""Those that a load may call, and that find other objects by the session's search path."""
VIEWS = """
SELECT oid, oid::regclass::text, relowner FROM pg_class AS c WHERE relkind = 'm' AND relispopulated
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
"""
READS = """
SELECT DISTINCT ev_class, refobjid FROM pg_rewrite AS r JOIN pg_depend ON classid = r.tableoid AND objid = r.oid
WHERE refclassid = 'pg_class'::regclass AND ev_type = '1' AND refobjid <> ev_class AND ev_class >= 16384
"""
PRIVATE_SCHEMAS = """
SELECT n.oid, n.oid::regnamespace::text, datdba::regrole::text FROM pg_namespace AS n, pg_database
WHERE datname = current_database() AND nspowner = 'pg_database_owner'::regrole
    AND NOT has_schema_privilege('public', n.oid, 'USAGE') AND datdba NOT IN (SELECT grantee FROM aclexplode(nspacl))
"""


class Step(NamedTuple):
    """Statements for one transaction.

    :ivar what: what is missing if it fails.
    """

    on: Object
    what: str
    sql: str


class Steps(NamedTuple):
    """Those that follow a load. ANALYZE, which calls the functions of indexes, comes before the last."""

    first: Sequence[Step] = ()
    refreshes: Sequence[Step] = ()
    last: Sequence[Step] = ()


def with_settings(settings: Mapping[str, str], statement: str) -> str:
    """Return a statement after those that make these settings for its transaction."""
    calls = (f"pg_catalog.set_config({literal(name)}, {literal(value)}, true)" for name, value in settings.items())
    return "SELECT " + ",\n    ".join(calls) + f";\n{statement}"


class Postponed:
    """What has been taken out of one database. Each list of steps is in the order in which they can run.

    :param server: the live server's SERVER_SETTINGS.
    :ivar parents: of each partition and heir, their OIDs and names.
    :ivar paths: for each of the FUNCTIONS, the statement that has given it a search path.
    """

    def __init__(self, copy: Database, server: Mapping[str, str]) -> None:
        self._copy, self._server, self._undo = copy, server, list[str]()
        self.settings = functools.cache(self._settings)
        self.parents = collections.defaultdict[int, dict[int, str]](dict)
        for child, parent, name in copy.rows(PARENTS):
            self.parents[child][parent] = name
        self.paths = dict[int, str]()
        self.checks, self.keys = self._unvalidate()
        self.heirs, self.refreshes = self._disinherit(), self._unpopulate()
        self.resets, self.revokes = self._set_paths(), self._grant_schemas()

    def _settings(self, role: int) -> dict[str, str]:
        """Return those that a session of this role would have."""
        return {**self._server, **dict(self._copy.rows(OWN_SETTINGS, role))}

    def _unvalidate(self) -> tuple[list[Step], list[Step]]:
        """pg_dump adds a constraint that is NOT VALID after the rows."""
        checks, keys, found = list[Step](), list[Step](), self._copy.rows(CONSTRAINTS)
        mark = "UPDATE pg_constraint SET convalidated = {} WHERE oid = ANY (ARRAY{}::oid[])"
        self._copy.rows(mark.format(False, [oid for oid, *_more in found]))
        self._undo.append(mark.format(True, [oid for oid, _local, is_key, *_more in found if is_key]))
        for oid, local, is_key, owner, name, sql in found:
            step = Step(("pg_constraint", oid), f"{name} stays NOT VALID", sql)
            if is_key:
                keys.append(step)
            elif local:
                checks.append(step._replace(sql=with_settings(self.settings(owner), sql)))
        return checks, keys

    def _disinherit(self) -> list[Step]:
        """An heir that is created on its own keeps the order of its columns."""
        columns, names, steps = collections.defaultdict[int, dict[str, bool]](dict), {}, []
        for oid, names[oid], column, local in self._copy.rows(COLUMNS):
            columns[oid][column] = local
        for oid, own in list(columns.items()):
            parents, name = self.parents.get(oid, {}), names[oid]
            inherited = list(dict.fromkeys(column for parent in parents for column in columns[parent]))
            if list(own)[: len(inherited)] == inherited:
                continue
            lines = [f"ALTER TABLE {name} INHERIT {parent};" for parent in parents.values()]
            not_local = {
                ("pg_attribute", "att"): [column for column, local in own.items() if not local],
                ("pg_constraint", "con"): self._copy.column(INHERITED, oid),
            }
            # No statement says that a column is only inherited. pg_upgrade does the same.
            lines += [
                f"UPDATE pg_catalog.{catalog} SET {its}islocal = false WHERE {its}inhcount > 0\n"
                f"    AND {its}relid = {literal(name)}::regclass AND {its}name IN ({', '.join(map(literal, listed))});"
                for (catalog, its), listed in not_local.items()
                if listed
            ]
            self._copy.rows("".join(f"ALTER TABLE {name} NO INHERIT {parent};" for parent in parents.values()))
            steps.append(Step(("pg_class", oid), f"the inheritance of {name}", "\n".join(lines)))
        return steps

    def _unpopulate(self) -> list[Step]:
        views = {oid: (name, owner) for oid, name, owner in self._copy.rows(VIEWS)}
        mark = f"UPDATE pg_class SET relispopulated = {{}} WHERE oid = ANY (ARRAY{list(views)}::oid[])"
        self._copy.rows(mark.format(False))
        self._undo.append(mark.format(True))
        reads = graphlib.TopologicalSorter[int](dict.fromkeys(views, ()))
        for view, source in self._copy.rows(READS):
            reads.add(view, source)
        try:
            order = [oid for oid in reads.static_order() if oid in views]
        except graphlib.CycleError:
            # Views that read each other can be defined, though not used.
            order = sorted(views)
        return [
            Step(
                ("pg_class", oid),
                f"the rows of the materialized view {views[oid][0]}",
                with_settings(self.settings(views[oid][1]), f"REFRESH MATERIALIZED VIEW {views[oid][0]};"),
            )
            for oid in order
        ]

    def _set_paths(self) -> list[Step]:
        """Since PostgreSQL 17, an index ignores the session's search path."""
        steps = []
        for oid, name, owner, schema in self._copy.rows(FUNCTIONS):
            path = re.findall(r'"((?:[^"]|"")+)"|([^\s,"]+)', self.settings(owner)["search_path"])
            schemas = dict.fromkeys([*(quoted.replace('""', '"') or plain.lower() for quoted, plain in path), schema])
            self.paths[oid] = f"ALTER FUNCTION {name} SET search_path = {', '.join(map(literal, schemas))};"
            self._copy.rows(self.paths[oid])
            steps.append(
                Step(("pg_proc", oid), f"{name} keeps a search path", f"ALTER FUNCTION {name} RESET search_path;")
            )
        return steps

    def _grant_schemas(self) -> list[Step]:
        """The new database belongs to postgres, and the functions of an index run as the owner of its table."""
        steps = []
        for oid, name, owner in self._copy.rows(PRIVATE_SCHEMAS):
            self._copy.rows(f"GRANT USAGE ON SCHEMA {name} TO {owner}")
            revoke = f"REVOKE USAGE ON SCHEMA {name} FROM {owner};"
            steps.append(Step(("pg_namespace", oid), f"{owner} keeps USAGE on {name}", revoke))
        return steps

    def _remaining(self, steps: Iterable[Step]) -> list[Step]:
        """Return those whose object is still in the copy."""
        return [step for step in steps if self._copy.rows(f"SELECT FROM {step.on[0]} WHERE oid = {step.on[1]}")]

    def _names(self, steps: Iterable[Step]) -> list[str]:
        named = "SELECT (pg_identify_object(%s::regclass, %s, 0)).identity"
        return [self._copy.column(named, *step.on)[0] for step in self._remaining(steps)]

    def for_a_database(self) -> tuple[Steps, list[str]]:
        """Return the steps after the load, and what differs from the original."""
        lines = said(
            "Computed again, with the settings of their owners, are the materialized views", self._names(self.refreshes)
        )
        lists = [*self.heirs, *self.checks, *self.keys], self.refreshes, [*self.resets, *self.revokes]
        return Steps(*map(self._remaining, lists)), lines

    def for_a_file(self) -> tuple[Steps, list[str]]:
        """Undo all but the checks, because no step follows a dump. Return what will differ from the original."""
        for statement in [
            *(step.sql for step in self._remaining([*self.heirs, *self.resets, *self.revokes])),
            *self._undo,
        ]:
            self._copy.rows(statement)
        return Steps(), [
            *said("NOT VALID in the file, so that every row loads, are the checks", self._names(self.checks)),
            *said("pg_restore will REORDER THE COLUMNS of", self._names(self.heirs)),
            *said("pg_restore will compute again, with its session's settings, the views", self._names(self.refreshes)),
        ]
