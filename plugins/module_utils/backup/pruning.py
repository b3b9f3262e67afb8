# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reduces a database of a private copy to what is to be delivered, so that a plain pg_dump of it is complete.

Only relations are dropped. Functions, types and extensions stay, because no catalog records what a function calls.
Those that depend on a dropped relation go with it, and are listed.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from . import selection
from .database import Database
from .pgbackrest import Progress
from .selection import Choice, Dependency, said

RELATIONS = """
SELECT c.oid, nspname, relname, c.oid::regclass::text, (pg_identify_object('pg_class'::regclass, c.oid, 0)).type
FROM pg_class AS c JOIN pg_namespace AS n ON n.oid = relnamespace
WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't' AND c.oid >= 16384 AND NOT EXISTS (
    SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid
    AND (deptype = 'e' OR deptype = 'i' AND relkind = 'S'))
"""
SCHEMAS = "SELECT nspname, oid FROM pg_namespace WHERE nspname !~ '^pg_|^information_schema$'"
DEPENDENCIES = """
SELECT classid::regclass::text, objid, refclassid::regclass::text, refobjid,
    deptype IN ('a', 'i') OR classid = 'pg_constraint'::regclass AND refobjid IN (conrelid, contypid), false
FROM pg_depend LEFT JOIN pg_constraint AS c ON classid = 'pg_constraint'::regclass AND c.oid = objid
WHERE objid >= 16384 AND contype IS DISTINCT FROM 'f' AND classid <> 'pg_publication_rel'::regclass
    AND NOT (classid = 'pg_class'::regclass AND deptype = 'a' AND objid IN (SELECT seqrelid FROM pg_sequence))
UNION ALL SELECT 'pg_class', inhrelid, 'pg_class', inhparent, false, true FROM pg_inherits
"""
"""Without foreign keys, which would lead to every table, and without the table that owns a shared sequence."""
OWNED_SEQUENCES = """
SELECT objid, refobjid FROM pg_depend JOIN pg_sequence ON seqrelid = objid
WHERE classid = 'pg_class'::regclass AND deptype = 'a'
"""
FOREIGN_KEYS = """
SELECT conrelid, format('%I of %s', conname, conrelid::regclass) FROM pg_constraint
WHERE contype = 'f' AND conparentid = 0
"""
OTHER_OBJECTS = """
SELECT format('the %s %s', type, identity) FROM (
    SELECT tableoid, oid FROM pg_proc UNION ALL SELECT tableoid, oid FROM pg_type WHERE typtype IN ('d', 'r')
    UNION ALL SELECT tableoid, oid FROM pg_operator UNION ALL SELECT tableoid, oid FROM pg_cast
    UNION ALL SELECT tableoid, oid FROM pg_event_trigger) AS own (catalog, id), pg_identify_object(catalog, id, 0)
WHERE id >= 16384
"""
OID_COLUMNS = """
WITH RECURSIVE kinds (type, listed) AS (
    SELECT 'oid'::regtype::oid, false UNION SELECT oid, listed OR typelem = type FROM kinds JOIN pg_type
    ON typbasetype = type OR typelem = type AND typtype = 'b')
SELECT format(CASE WHEN listed THEN 'SELECT unnest(%I)::oid FROM ONLY %s' ELSE 'SELECT %I::oid FROM ONLY %s' END,
    attname, attrelid::regclass)
FROM pg_attribute JOIN kinds ON type = atttypid JOIN pg_class AS c ON c.oid = attrelid
WHERE relkind = 'r' AND c.oid >= 16384 AND attnum > 0 AND NOT attisdropped
"""
ROLES_IN_USE = """
SELECT DISTINCT rolname, quote_ident(rolname) FROM pg_shdepend JOIN pg_roles AS r ON r.oid = refobjid, pg_database AS d
WHERE datname = current_database() AND (dbid = d.oid OR classid = 'pg_database'::regclass AND objid = d.oid)
"""
UNLOGGED = "SELECT oid::regclass::text FROM pg_class WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 1"
SUBSCRIPTIONS = (
    "SELECT subname FROM pg_subscription JOIN pg_database AS d ON d.oid = subdbid WHERE datname = current_database()"
)


class Pruning:
    """One database of the copy.

    :param where: the moment of the copy, for messages.
    """

    def __init__(self, copy: Database, where: str, progress: Progress) -> None:
        self._copy, self._ask, self._where, self._progress = copy, copy.rows, where, progress

    def choose(self, tables: Sequence[str], schemas: Sequence[str]) -> Choice:
        """Return what these names mean."""
        shown = self._copy.shown
        oids: dict[selection.Name, int] = {
            (shown(schema), shown(name)): oid for oid, schema, name, *_more in self._ask(RELATIONS)
        }
        spaces: dict[selection.Name, int] = {(shown(name),): oid for name, oid in self._ask(SCHEMAS)}
        chosen = {("pg_class", oids[selection.resolve(typed, oids, "table", self._where)]) for typed in tables}
        for typed in schemas:
            schema = selection.resolve(typed, spaces, "schema", self._where)
            chosen |= {
                ("pg_namespace", spaces[schema]),
                *(("pg_class", oid) for name, oid in oids.items() if name[:1] == schema),
            }
        dependencies = [Dependency(row[:2], row[2:4], bool(row[4]), row[5]) for row in self._ask(DEPENDENCIES)]
        needed = selection.needed(chosen, dependencies)
        needed |= {("pg_class", one) for one, owner in self._ask(OWNED_SEQUENCES) if ("pg_class", owner) in needed}
        return Choice(selection.with_children(chosen, dependencies), needed)

    def keep_only(self, choice: Choice) -> list[str]:
        """Drop the other relations. Return what has gone with them."""
        kept = {oid for catalog, oid in choice.needed if catalog == "pg_class"}
        keys, others = self._ask(FOREIGN_KEYS), set(self._copy.column(OTHER_OBJECTS))
        for sequence, owner in self._ask(OWNED_SEQUENCES):
            if sequence in kept and owner not in kept:
                self._ask(f"ALTER SEQUENCE {self._ask('SELECT %s::regclass::text', sequence)[0][0]} OWNED BY NONE")
        for oid, _schema, _name, quoted, kind in self._ask(RELATIONS):
            if oid not in kept:
                self._progress(f"leaving out {self._copy.shown(quoted)}")
                self._ask(f"DROP {kind} IF EXISTS {quoted} CASCADE")
        lost = {name for table, name in set(keys) - set(self._ask(FOREIGN_KEYS)) if table in kept}
        others -= set(self._copy.column(OTHER_OBJECTS))
        return [
            *said("The recovered data lacks these foreign keys, which refer to tables that were not chosen", lost),
            *said("The recovered data lacks these objects, which use tables that were not chosen", others),
            *self._keep_large_objects(),
        ]

    def _keep_large_objects(self) -> list[str]:
        """pg_dump lists them from this catalog."""
        if not self._ask("SELECT 1 FROM pg_largeobject_metadata LIMIT 1"):
            return []
        used = " UNION ALL ".join(["SELECT NULL::oid", *(query for (query,) in self._ask(OID_COLUMNS))])
        ((count,),) = self._ask(
            "WITH gone AS (DELETE FROM pg_largeobject_metadata AS m WHERE NOT EXISTS ("
            f"SELECT FROM ({used}) AS used (id) WHERE id = m.oid) RETURNING 1) SELECT count(*) FROM gone"
        )
        if count:
            return [f"The recovered data lacks {count} large objects that no oid column of these tables refers to."]
        return []

    def _replace_roles(self, existing: Collection[str]) -> list[str]:
        """pg_database_owner has no privileges of its own, so no view or function gains any."""
        gone = dict(role for role in self._ask(ROLES_IN_USE) if role[0] not in existing)
        ((database, owner),) = self._ask(
            "SELECT quote_ident(datname), pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database()"
        )
        if owner in gone:
            self._ask(f"ALTER DATABASE {database} OWNER TO postgres")
        for role in gone.values():
            self._ask(f"REASSIGN OWNED BY {role} TO pg_database_owner; DROP OWNED BY {role}")
        self._ask(
            "DELETE FROM pg_db_role_setting WHERE setrole <> 0 AND pg_get_userbyid(setrole) <> ALL (%s)", list(existing)
        )
        return said("The owner of the database gets the objects of the roles that no longer exist", gone)

    def fit(self, roles: Collection[str]) -> list[str]:
        """Remove what the live cluster, which has these roles, cannot take. Return what that was."""
        # It can exist in one database only.
        scheduler = self._copy.column("SELECT extname FROM pg_extension WHERE extname = 'pg_cron'")
        self._ask("DROP EXTENSION IF EXISTS pg_cron CASCADE")
        return [
            *self._replace_roles([self._copy.stored(role) for role in roles]),
            *said("The recovered data lacks this extension and its jobs", scheduler),
            *said("The recovered data lacks these subscriptions", self._copy.column(SUBSCRIPTIONS)),
        ]

    def without_rows(self) -> list[str]:
        """Return the lines about tables whose rows no backup has."""
        return said("EMPTY, because no backup has unlogged tables", self._copy.column(UNLOGGED))
