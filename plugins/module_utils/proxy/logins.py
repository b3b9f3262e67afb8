# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the primary has for the ports: the probe's roles, and PgBouncer's role and its function for ``auth_query``.

The deploy creates them. A database that is dropped and restored has lost the function, so pgha-observer adds it again.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..common.calls import Result, acts
from ..common.text.sql import literal, quoted
from ..postgres.contents import objects
from ..postgres.contents.objects import Role, Step
from ..postgres.instance import Instance
from .probe import DATABASE, LOOKUP, LOOKUP_ROLE, ROLE

FUNCTION = f"information_schema.{LOOKUP}(text)"
"""pg_dump leaves this schema out, so the owner of a database can restore its own dump."""
SOURCE = """SELECT rolname::text, rolpassword FROM pg_authid
WHERE rolname = $1::name AND rolcanlogin AND NOT rolsuper AND NOT rolreplication
AND (rolvaliduntil IS NULL OR rolvaliduntil > now())
AND rolname NOT IN ({hidden})
"""
HAS_LOOKUP = f"""SELECT EXISTS (SELECT FROM pg_proc WHERE oid = to_regprocedure('{FUNCTION}') AND prosrc = %(source)s
AND proowner = 'postgres'::regrole AND NOT has_function_privilege('public', oid, 'EXECUTE')
AND has_function_privilege(%(user)s, oid, 'EXECUTE')), to_regprocedure('pgha_proxy.verifier(text)') IS NOT NULL"""
CREATE_LOOKUP = f"""DROP FUNCTION IF EXISTS {FUNCTION};
CREATE FUNCTION {FUNCTION} RETURNS TABLE (usename text, passwd text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %(source)s;
REVOKE ALL ON FUNCTION {FUNCTION} FROM PUBLIC;
GRANT USAGE ON SCHEMA information_schema TO {{user}}; GRANT EXECUTE ON FUNCTION {FUNCTION} TO {{user}}"""
TAKE_TURNS = "SELECT pg_advisory_xact_lock(1885825121, 1)"
"""The deploy and pgha-observer may find the same new database."""
RECORD = f"shobj_description(to_regrole('{ROLE}'), 'pg_authid')"
# An interrupted DROP DATABASE leaves the limit -2, and a database that is being copied has 0.
DATABASES = f"""SELECT datname, oid, NOT EXISTS (SELECT FROM pg_roles WHERE rolname = ANY (ARRAY['{ROLE}', {{user}}])
    AND NOT has_database_privilege(pg_roles.oid, pg_database.oid, 'CONNECT'))
FROM pg_database WHERE datallowconn AND datconnlimit NOT IN (-2, 0)"""
MAY_CONNECT = """SELECT NOT EXISTS (SELECT FROM pg_database
WHERE datname = %(database)s AND NOT has_database_privilege(%(role)s, oid, 'CONNECT')), false"""
WAS_GRANTED = """SELECT EXISTS (SELECT FROM pg_database, aclexplode(datacl) WHERE datname = %(database)s
AND privilege_type = 'CONNECT' AND pg_get_userbyid(grantee) = %(role)s), false"""
QUIET = ("log_statement=none", "log_min_duration_statement=-1", "log_duration=off", "pgaudit.log=none")
"""A role's settings outrank those of the server and of a database."""
IS_QUIET = f"""SELECT EXISTS (SELECT FROM pg_db_role_setting
WHERE setrole = to_regrole('{ROLE}') AND setdatabase = 0 AND setconfig @> %(settings)s), false"""


@dataclass(frozen=True)
class Declared:
    """What the last deploy has set up. It is the comment of the probe's role, so it follows the data.

    :ivar user: PgBouncer's role; empty without PgBouncer.
    :ivar hidden: the further roles that PgBouncer must not find.
    """

    databases: Sequence[str] = ()
    user: str = ""
    hidden: Sequence[str] = ()

    @classmethod
    def read(cls, ask: Callable[[str], list[Any]]) -> Declared | None:
        """Return None if no deploy has created the probe's role."""
        try:
            stored = json.loads(ask(f"SELECT {RECORD}")[0][0])
            return cls(stored["databases"], stored["user"], stored["hidden"])
        except (KeyError, TypeError, ValueError):
            return None

    def existing(self, ask: Callable[[str], list[Any]]) -> dict[str, tuple[int, bool]]:
        """Return the OID of each of the databases that admits connections, and whether our roles may connect to it."""
        rows = ask(DATABASES.format(user=literal(self.user)))
        return {name: (oid, granted) for name, oid, granted in sorted(rows) if name in self.databases}

    def steps_in(self, database: str) -> Iterator[Step]:
        """Yield what one database needs. The second value of a row tells whether it has the schema of 0.2.0."""
        pooler = [self.user, *([LOOKUP_ROLE] if database == DATABASE else [])] if self.user else []
        # Otherwise only where PUBLIC may not connect: a dump that names our roles cannot be restored on another server.
        unless = WAS_GRANTED if database == DATABASE else MAY_CONNECT
        for role in (ROLE, *pooler):
            grant = f"{TAKE_TURNS}; GRANT CONNECT ON DATABASE {quoted(database)} TO {quoted(role)}".replace("%", "%%")
            names = {"database": database, "role": role}
            yield Step(f"CONNECT on {database} for {role}", grant, unless, parameters=names)
        if self.user:
            source = SOURCE.format(hidden=", ".join(map(literal, [self.user, *self.hidden])))
            create = f"{TAKE_TURNS}; {CREATE_LOOKUP.format(user=quoted(self.user))}"
            yield Step(FUNCTION, create, HAS_LOOKUP, [database], {"source": source, "user": self.user})

    def steps(self) -> Iterator[Step]:
        """Yield those of a deploy. The record is last, so pgha-observer leaves a new database to the deploy."""
        quiet = "; ".join(f"ALTER ROLE {ROLE} SET {setting}" for setting in QUIET)
        yield Step(f"no logging of the statements of {ROLE}", quiet, IS_QUIET, parameters={"settings": list(QUIET)})
        for database in (DATABASE, *self.databases):
            yield from self.steps_in(database)
        text = {"text": json.dumps(vars(self), sort_keys=True)}
        comment, unless = f"COMMENT ON ROLE {ROLE} IS %(text)s", f"SELECT {RECORD} = %(text)s, false"
        yield Step("the list of the databases to probe", comment, unless, parameters=text)


@dataclass(frozen=True)
class Pooler:
    """PgBouncer's role, and the roles that may not log in through it."""

    user: str
    password: str = field(repr=False)
    hidden: Sequence[str] = ()


@acts
def set_up(
    *, instance: Instance, databases: Sequence[str], password: str, pooler: Pooler | None = None, check_mode: bool
) -> Result:
    """Create everything. ``former`` lists the databases that have the schema of 0.2.0.

    :param password: that of the probe's roles.
    """
    roles = [Role(ROLE, password)]
    roles += [Role(LOOKUP_ROLE, password), Role(pooler.user, pooler.password)] if pooler else []
    declared = Declared(databases, pooler.user, pooler.hidden) if pooler else Declared(databases)
    done = objects.create(instance=instance, roles=roles, steps=list(declared.steps()), check_mode=check_mode)
    return {**done, "former": [] if check_mode else [one["database"] for one in done["found"] if one["row"][1]]}


def repair(instance: Instance, declared: Declared, database: str) -> bool:
    """Give a database what it lacks; return whether that was anything."""
    steps = list(declared.steps_in(database))
    return bool(objects.create(instance=instance, steps=steps, check_mode=False)["changed"])
