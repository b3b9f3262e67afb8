# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries over and compares what belongs to no single database: roles, settings, tablespaces and database properties.

Each side describes them as the statements that create them. ``pg_dumpall`` cannot read a newer server, nor say what
to drop.

This module util is private to the collection.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import NamedTuple

from ..common.errors import PghaError
from .side import Side

ROLES = "SELECT * FROM pg_authid WHERE rolname !~ '^(pg|pgha)_' AND rolname <> 'postgres'"
LISTS = "'search_path', 'temp_tablespaces', 'session_preload_libraries', 'local_preload_libraries'"
"""SET would quote the stored value of these once more."""
FACTS = f"""
WITH role AS ({ROLES} AND rolname <> ALL (%s::text[])), db AS (SELECT * FROM pg_database
    WHERE datname = ANY (%s::text[])),
space AS (SELECT * FROM pg_tablespace WHERE spcname !~ '^pg_'),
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
    pg_options_to_table(setconfig) AS setting (name, value),
    concat('ROLE ', coalesce(quote_ident(rolname), 'ALL'), ' IN DATABASE ' || quote_ident(datname)) AS whom
WHERE (setrole = 0 OR role.oid IS NOT NULL) AND (setdatabase = 0 OR db.oid IS NOT NULL)
    AND NOT (setrole = 0 AND setdatabase <> 0 AND name = 'default_transaction_read_only')"""
NEW_DATABASE = """
SELECT concat(format('TEMPLATE template0 ENCODING %%L LC_COLLATE %%L LC_CTYPE %%L TABLESPACE %%I',
        pg_encoding_to_char(encoding), datcollate, datctype, (SELECT spcname FROM pg_tablespace
            WHERE oid = dattablespace)),
    CASE datlocprovider WHEN 'i' THEN ' LOCALE_PROVIDER icu ICU_LOCALE ' WHEN 'b' THEN
        ' LOCALE_PROVIDER builtin BUILTIN_LOCALE ' ELSE ' LOCALE_PROVIDER libc' END,
    quote_literal(coalesce(to_jsonb(d) ->> 'daticulocale', to_jsonb(d) ->> 'datlocale')),
    ' ICU_RULES ' || quote_literal(to_jsonb(d) ->> 'daticurules'))
FROM pg_database AS d WHERE datname = %s"""
PASSES = 3
"""A new owner brings privileges, which the next pass sees."""


class Fact(NamedTuple):
    """One of them. What has no ``undo`` goes with its role or database, or is harmless."""

    order: int
    name: str
    make: str
    undo: str


def _facts(side: Side, databases: Sequence[str], own_roles: Collection[str]) -> dict[str, Fact]:
    return {row[1]: Fact(*row) for row in sorted(side.ask(FACTS, list(own_roles), list(databases)))}


def steps(source: Side, copy: Side, databases: Sequence[str], own_roles: Collection[str]) -> list[tuple[str, str]]:
    """Return the name of each difference, with the statement that removes it from the copy."""
    wanted, present = (_facts(side, databases, own_roles) for side in (source, copy))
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


def carry_over(source: Side, copy: Side, databases: Sequence[str], own_roles: Collection[str]) -> bool:
    """Make them on the copy what they are on the source; return whether anything was different."""
    for number in range(PASSES + 1):
        if not (todo := steps(source, copy, databases, own_roles)):
            return number > 0
        for name, statement in todo if number < PASSES else ():
            try:
                copy.ask(statement)
            except PghaError as failed:
                # The further lines may quote a password.
                said = (failed.said or "").partition("\n")[0]
                raise PghaError(f"{copy.name} does not take over {name} from {source.name}.", said=said) from None
    raise PghaError(f"These stay different on {copy.name}: {'; '.join(name for name, _statement in todo)}.")
