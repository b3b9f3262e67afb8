# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries over and compares what belongs to no single database: roles, settings, tablespaces and database properties.

Each side describes them as the statements that create them. ``pg_dumpall`` cannot read a newer server, nor say what
to drop.
"""

from __future__ import annotations

import uuid
from collections.abc import Collection, Sequence
from typing import NamedTuple

from ..common.errors import PghaError
from ..common.text.sql import QUOTE_ALL, plain, quoted
from . import gate
from .side import Side

ROLES = "SELECT * FROM pg_authid WHERE rolname !~ '^(pg|pgha)_' AND rolname <> 'postgres'"
LISTS = "'search_path', 'temp_tablespaces', 'session_preload_libraries', 'local_preload_libraries'"
"""SET would quote the stored value of these once more."""
FACTS = f"""{QUOTE_ALL}
WITH role AS ({ROLES} AND rolname <> ALL (%s::text[])), db AS (SELECT * FROM pg_database
    WHERE datname = ANY (%s::text[])),
space AS (SELECT * FROM pg_tablespace WHERE spcname !~ '^pg_' AND %s),
grantee AS (SELECT oid, quote_ident(rolname) AS name FROM role UNION ALL SELECT 0, 'PUBLIC'
            UNION ALL SELECT oid, rolname FROM pg_authid WHERE rolname ~ '^pg_'),
granted AS (
    SELECT 'DATABASE ' || quote_ident(datname) AS what, (aclexplode(coalesce(datacl, acldefault('d',
        datdba)))).* FROM db
    UNION ALL SELECT 'TABLESPACE ' || quote_ident(spcname), (aclexplode(coalesce(spcacl, acldefault('t', spcowner)))).*
    FROM space
    UNION ALL SELECT 'PARAMETER ' || quote_ident(parname), (aclexplode(paracl)).* FROM pg_parameter_acl)
SELECT 1, format('the role %%I', rolname), format('CREATE ROLE %%I', rolname), format('DROP ROLE %%I', rolname)
    FROM role
UNION ALL
SELECT 2, format('the attributes, password or comment of the role %%I', rolname),
    format('ALTER ROLE %%1$I %%2$s CONNECTION LIMIT %%3$s PASSWORD %%4$L VALID UNTIL %%5$L; '
        'COMMENT ON ROLE %%1$I IS %%6$L', rolname,
        (SELECT string_agg(CASE WHEN has THEN '' ELSE 'NO' END || word, ' ' ORDER BY word COLLATE "C") FROM unnest(
            ARRAY[rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, rolbypassrls],
            '{{SUPERUSER,INHERIT,CREATEROLE,CREATEDB,LOGIN,REPLICATION,BYPASSRLS}}'::text[]) AS flag (has, word)),
        rolconnlimit, rolpassword, coalesce(rolvaliduntil, 'infinity'), shobj_description(oid, 'pg_authid')), ''
FROM role
UNION ALL
SELECT 3, format('the membership of %%I in %%s%%s', rolname, roleid::regrole, options),
    format('GRANT %%s TO %%I%%s', roleid::regrole, rolname, options),
    format('REVOKE %%s FROM %%I%%s CASCADE', roleid::regrole, rolname,
        CASE WHEN to_jsonb(m) ? 'set_option' THEN ' GRANTED BY ' || grantor::regrole END)
FROM pg_auth_members AS m JOIN role ON role.oid = member, LATERAL (SELECT ' WITH ' || nullif(concat_ws(', ',
    CASE WHEN admin_option THEN 'ADMIN OPTION' END,
        CASE WHEN to_jsonb(m) ->> 'set_option' = 'false' THEN 'SET false' END,
    'INHERIT ' || nullif(to_jsonb(m) ->> 'inherit_option', rolinherit::text)), '')) AS o (options)
UNION ALL
SELECT 4, format('the tablespace %%I', spcname),
    format('CREATE TABLESPACE %%I LOCATION %%L', spcname, pg_tablespace_location(oid)), '' FROM space
UNION ALL
SELECT 5, format('the owner of the tablespace %%I', spcname),
    format('ALTER TABLESPACE %%I OWNER TO %%s', spcname, spcowner::regrole), '' FROM space
UNION ALL
SELECT 5, format('the option %%s of the tablespace %%I', name, spcname),
    format('ALTER TABLESPACE %%I SET (%%I = %%L)', spcname, name, value),
    format('ALTER TABLESPACE %%I RESET (%%I)', spcname, name)
FROM space, pg_options_to_table(spcoptions) AS option (name, value)
UNION ALL
SELECT 5, format('the owner, limit or comment of the database %%I', datname),
    format('ALTER DATABASE %%1$I OWNER TO %%2$s; ALTER DATABASE %%1$I CONNECTION LIMIT %%3$s IS_TEMPLATE %%4$s; '
        'COMMENT ON DATABASE %%1$I IS %%5$L', datname, datdba::regrole, datconnlimit, datistemplate::text,
        shobj_description(oid, 'pg_database')), '' FROM db
UNION ALL
SELECT 6, format('%%s ON %%s for %%s%%s', privilege_type, what, name, passing),
    format('GRANT %%s ON %%s TO %%s%%s', privilege_type, what, name, passing),
    format('REVOKE %%s ON %%s FROM %%s CASCADE', privilege_type, what, name)
FROM granted JOIN grantee ON grantee.oid = granted.grantee,
    LATERAL (SELECT CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END) AS o (passing)
UNION ALL
SELECT 7, format('the setting %%s of %%s', name, whom),
    format(CASE WHEN name IN ({LISTS}) THEN 'SELECT set_config(%%2$L, %%3$L, true); ALTER %%1$s SET %%2$I FROM CURRENT'
        ELSE 'ALTER %%1$s SET %%2$I TO %%3$L' END, whom, name, value),
    format('ALTER %%s RESET %%I', whom, name)
FROM pg_db_role_setting LEFT JOIN role ON role.oid = setrole LEFT JOIN db ON db.oid = setdatabase,
    LATERAL (SELECT name, {gate.OWN_VALUE} FROM pg_options_to_table(setconfig) AS stored (name, value))
        AS setting (name, value),
    concat('ROLE ', coalesce(quote_ident(rolname), 'ALL'), ' IN DATABASE ' || quote_ident(datname)) AS whom
WHERE value IS NOT NULL AND (setrole = 0 OR role.oid IS NOT NULL) AND (setdatabase = 0 OR db.oid IS NOT NULL)
    AND NOT (setrole = 0 AND setdatabase <> 0 AND name = 'default_transaction_read_only')"""
NAMES = f"SELECT oid::text, rolname FROM ({ROLES}) AS role"
TABLESPACES = "SELECT pg_tablespace_location(oid), spcname FROM pg_tablespace WHERE spcname !~ '^pg_'"
PASSES = 4
"""Renaming takes one. A new owner brings privileges, which the next pass sees."""


class Fact(NamedTuple):
    """One of them. What has no ``undo`` goes with its role or database, or is harmless."""

    order: int
    name: str
    make: str
    undo: str


def _facts(side: Side, databases: Sequence[str], own_roles: Collection[str], tablespaces: bool) -> dict[str, Fact]:
    rows = side.ask(FACTS, list(own_roles), list(databases), tablespaces)
    facts = sorted(Fact(order, plain(name), make, undo) for order, name, make, undo in rows)
    return {fact.name: fact for fact in facts}


def _renamed(kind: str, here: dict[str, str], wanted: dict[str, str]) -> list[str]:
    """Names may have been swapped, or taken over from something that was dropped, so all are vacated first."""
    moved = {here[key]: name for key, name in wanted.items() if key in here and here[key] != name}
    aside = {name: f"replaced_{uuid.uuid4().hex}" for name in here.values() if name in moved or name in moved.values()}
    pairs = [*aside.items(), *((aside[old], new) for old, new in moved.items())]
    return [f"ALTER {kind} {quoted(old)} RENAME TO {quoted(new)}" for old, new in pairs]


def renames(source: Side, copy: Side) -> str:
    """Return the statements that give the copy's roles and tablespaces the names that they now have on the source."""
    pairs = {theirs: ours for ours, theirs in source.record.roles.items()} | copy.record.roles
    there, here = (dict(side.ask(NAMES)) for side in (source, copy))
    roles = _renamed("ROLE", here, {ours: there[theirs] for ours, theirs in pairs.items() if theirs in there})
    return "; ".join([*roles, *_renamed("TABLESPACE", dict(copy.ask(TABLESPACES)), dict(source.ask(TABLESPACES)))])


def _pair_roles(source: Side, copy: Side) -> None:
    there = {name: oid for oid, name in source.ask(NAMES)}
    pairs = {oid: there[name] for oid, name in copy.ask(NAMES) if name in there}
    if (record := copy.record).term and pairs != record.roles:
        copy.note(roles=pairs)


def steps(
    source: Side, copy: Side, databases: Sequence[str], own_roles: Collection[str], *, tablespaces: bool = True
) -> list[tuple[str, str]]:
    """Return the name of each difference, with the statement that removes it from the copy."""
    if statements := renames(source, copy):
        return [("the name of a role or tablespace", statements)]
    wanted, present = (_facts(side, databases, own_roles, tablespaces) for side in (source, copy))
    surplus = [fact for name, fact in reversed(present.items()) if name not in wanted and fact.undo]
    return [
        *((fact.name, fact.undo) for fact in surplus if fact.order > 1),
        *(
            (name, fact.make)
            for name, fact in wanted.items()
            if present.get(name, fact._replace(make="")).make != fact.make
        ),
        *((fact.name, fact.undo) for fact in surplus if fact.order == 1),
    ]


def carry_over(
    source: Side,
    copy: Side,
    databases: Sequence[str],
    own_roles: Collection[str],
    *,
    tablespaces: bool = True,
    drop_roles: bool = True,
) -> bool:
    """Make them on the copy what they are on the source; return whether anything was different.

    :param drop_roles: False while a role may own objects in a database that is about to be replaced.
    """
    for number in range(PASSES + 1):
        found = steps(source, copy, databases, own_roles, tablespaces=tablespaces)
        if not (todo := [step for step in found if drop_roles or not step[1].startswith("DROP ROLE")]):
            _pair_roles(source, copy)
            gate.close_roles(copy)
            return number > 0
        for name, statement in todo if number < PASSES else ():
            try:
                copy.ask(statement)
            except PghaError as failed:
                # The further lines may quote a password.
                said = (failed.said or "").partition("\n")[0]
                raise PghaError(f"{copy.name} does not take over {name} from {source.name}.", said=said) from None
    raise PghaError(f"These stay different on {copy.name}: {'; '.join(name for name, _statement in todo)}.")
