# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies ``pgha_users`` and ``pgha_databases``, in their canonical form. See docs/guides/databases.md."""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal

from ...common.calls import Result, acts
from ...common.errors import PghaError
from ...common.runner import run
from ...common.text.sql import quoted
from ..config import locales, setting_rules
from ..instance import Instance
from . import grants, settings
from .objects import Server, set_up_role

PUBLIC = "PUBLIC"
REMEDY = "as their owner or a superuser, or through PUBLIC or a group. See docs/guides/databases.md"
DEFAULT_REMEDY = "that default is for all schemas; revoke it with ALTER DEFAULT PRIVILEGES, without IN SCHEMA"
DATABASE_OWNER = "pg_database_owner"
DATABASE = """SELECT pg_get_userbyid(datdba), pg_encoding_to_char(encoding), encoding = pg_char_to_encoding(%s),
datcollate, datctype FROM pg_database WHERE datname = %s"""
MEMBERSHIPS = """SELECT pg_get_userbyid(roleid), (SELECT rolname FROM pg_authid WHERE oid = grantor)
FROM pg_auth_members WHERE member = to_regrole(quote_ident(%s))"""
PRELOADED = """SELECT current_setting('shared_preload_libraries'), coalesce((
    SELECT setting FROM pg_file_settings WHERE lower(name) = 'shared_preload_libraries' ORDER BY seqno DESC LIMIT 1
), '')"""
"""Now, and after a restart."""
AFTER_RESTART = """WITH RECURSIVE waiting (name) AS (
    SELECT name FROM pg_available_extensions WHERE name = ANY (%s) OR regexp_replace(name, '^pg_', '') IN (
        SELECT split_part(name, '.', 1) FROM pg_settings WHERE pending_restart AND name ~ '[.]')
    UNION SELECT v.name FROM pg_available_extension_versions v JOIN waiting ON waiting.name = ANY (v.requires)
) SELECT name FROM waiting"""
"""The extensions that wait for one of these libraries or for a setting of their own, and those that require them."""
_RELATIONS = "nspname, relname, relowner, relacl FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
ACLS = {
    "database": "'d', '', datname, datdba, datacl FROM pg_database",
    "schema": "'n', '', nspname, nspowner, nspacl FROM pg_namespace",
    "table": f"'r', {_RELATIONS} WHERE relkind IN ('r', 'p', 'v', 'm', 'f')",
    "sequence": f"'s', {_RELATIONS} WHERE relkind = 'S'",
    # ALL FUNCTIONS leaves out procedures.
    "function": "'f', nspname, proname, proowner, proacl FROM pg_proc JOIN pg_namespace n ON n.oid = pronamespace "
    "WHERE prokind <> 'p'",
}
"""For each object of a type: its code for acldefault(), its schema, name, owner and ACL."""
PENDING = """
SELECT FROM (SELECT {objects}) AS o (code, schema, name, owner, acl),
    aclexplode(acldefault(code::"char", owner)) AS possible
WHERE schema = %(schema)s AND (%(all)s OR name = ANY (%(objects)s))
AND possible.grantee = owner AND %(privileges)s && ARRAY['ALL', possible.privilege_type]
AND %(revoke)s = EXISTS (
    SELECT FROM aclexplode(coalesce(acl, acldefault(code::"char", owner))) AS held
    WHERE held.privilege_type = possible.privilege_type AND held.grantor = owner
    AND held.grantee = CASE %(role)s WHEN 'PUBLIC' THEN 0 ELSE to_regrole(quote_ident(%(role)s))::oid END)
LIMIT 1"""
"""Has a row if a GRANT or REVOKE would change anything. A superuser runs it in the name of the object's owner."""
DEFAULT_PENDING = """
SELECT FROM pg_roles AS anyone, aclexplode(acldefault(lower(%(code)s)::"char", anyone.oid)) AS possible
WHERE rolname = current_user AND possible.grantee = anyone.oid
AND %(privileges)s && ARRAY['ALL', possible.privilege_type]
AND %(revoke)s = EXISTS (
    SELECT FROM pg_default_acl, aclexplode(defaclacl) AS held
    WHERE defaclrole = to_regrole(quote_ident(%(creator)s)) AND defaclobjtype = %(code)s
    AND defaclnamespace = to_regnamespace(quote_ident(%(schema)s)) AND held.privilege_type = possible.privilege_type
    AND held.grantee = CASE %(role)s WHEN 'PUBLIC' THEN 0 ELSE to_regrole(quote_ident(%(role)s))::oid END)
LIMIT 1"""
"""The same for ALTER DEFAULT PRIVILEGES. In check mode, the roles and the schema may not exist yet."""
SCHEMAS = "SELECT nspname, pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname !~ '^pg_'"
EXTENSIONS = "SELECT extname, nspname FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace"


@dataclass(frozen=True)
class User:
    """An entry of ``pgha_users``."""

    name: str
    state: Literal["present", "absent"]
    attributes: list[str]
    member_of: list[str]
    keep_unlisted: list[str]
    privileges: list[Any]
    password: str | None = field(default=None, repr=False)
    connection_limit: int | None = None
    settings: dict[str, Any] | None = field(default=None, repr=False)
    database_settings: dict[str, dict[str, Any]] = field(default_factory=dict, repr=False)


@dataclass(frozen=True)
class Schema:
    """An entry of a database's ``schemas``."""

    name: str
    state: Literal["present", "absent"]
    extensions: list[str]
    owner: str = ""


@dataclass(frozen=True)
class Database:
    """An entry of ``pgha_databases``."""

    name: str
    state: Literal["present", "absent"]
    extensions: list[str]
    owner: str = ""
    encoding: str = ""
    locale: str = ""
    schemas: Sequence[Schema] = ()
    settings: dict[str, Any] | None = field(default=None, repr=False)
    keep_unlisted: Sequence[str] = ()


def _create_database(server: Server, database: Database) -> None:
    words = ["CREATE DATABASE", quoted(database.name)]
    if database.owner:
        words.append(f"OWNER {quoted(database.owner)}")
    if database.encoding or database.locale:
        words.append("TEMPLATE template0")
    if database.encoding:
        words.append(f"ENCODING {quoted(database.encoding)}")
    if database.locale:
        words.append(f"LC_COLLATE {quoted(database.locale)} LC_CTYPE {quoted(database.locale)}")
    server.change(f"database {database.name}", " ".join(words))


def _set_up_database(server: Server, database: Database) -> None:
    name = database.name
    if not (rows := server.ask(DATABASE, (database.encoding, name))):
        _create_database(server, database)
        return
    [(owner, encoding, same_encoding, collate, ctype)] = rows
    if (database.encoding and not same_encoding) or (database.locale and {collate, ctype} != {database.locale}):
        raise PghaError(
            f"The database {name} has the encoding {encoding}, LC_COLLATE {collate} and LC_CTYPE {ctype}. "
            "PostgreSQL cannot change them.",
            next_step="correct or remove its encoding and locale in pgha_databases",
        )
    if database.owner not in ("", owner):
        server.change(f"owner of {name}", f"ALTER DATABASE {quoted(name)} OWNER TO {quoted(database.owner)}")


def _set_memberships(server: Server, user: User) -> None:
    held, member = server.ask(MEMBERSHIPS, (user.name,)), quoted(user.name)
    for group, grantor in held:
        if group not in user.member_of and "member_of" not in user.keep_unlisted:
            # From PostgreSQL 16 on, each grantor's membership has to be revoked by itself.
            by = f" GRANTED BY {quoted(grantor)}" if grantor else ""
            server.change(f"{user.name} leaves {group}", f"REVOKE {quoted(group)} FROM {member}{by}")
    for group in sorted(set(user.member_of) - {group for group, _grantor in held}):
        server.change(f"{user.name} joins {group}", f"GRANT {quoted(group)} TO {member}")


def _waiting_for_restart(server: Server) -> set[str]:
    """Return the extensions that can be created only after a restart."""
    [(loaded, wanted)] = server.ask(PRELOADED)
    unloaded = sorted(setting_rules.libraries(wanted) - setting_rules.libraries(loaded))
    return {name for (name,) in server.ask(AFTER_RESTART, (unloaded,))}


def _set_up_schemas(server: Server, database: Database, *, exists: bool) -> Iterator[str]:
    """Create, correct and drop the schemas, and yield the new ones."""
    name = database.name
    owners = dict(server.ask(SCHEMAS, database=name)) if exists and database.schemas else {"public": DATABASE_OWNER}
    for schema in database.schemas:
        what, target = f"schema {schema.name} in {name}", f"SCHEMA {quoted(schema.name)}"
        if schema.state == "absent":
            if schema.name in owners:
                # Fails while it contains an object.
                server.change(f"drop the {what}", f"DROP {target}", database=name)
        elif schema.name not in owners:
            server.change(
                what, f"CREATE {target} AUTHORIZATION {quoted(schema.owner or DATABASE_OWNER)}", database=name
            )
            yield schema.name
        elif schema.owner not in ("", owners[schema.name]):
            server.change(f"owner of the {what}", f"ALTER {target} OWNER TO {quoted(schema.owner)}", database=name)


def _create_extensions(
    server: Server, database: Database, waiting: set[str], pending: dict[str, list[str]], *, exists: bool
) -> Iterator[str]:
    """Create the missing extensions, or add them to ``pending``. Yield a warning for each one in another schema."""
    name = database.name
    # Those with a schema come first, because another may require them, and CASCADE would put them in public.
    wanted = {extension: schema.name for schema in database.schemas for extension in schema.extensions}
    wanted |= {extension: "" for extension in database.extensions if extension not in wanted}
    for extension, schema in wanted.items():
        found = dict(server.ask(EXTENSIONS, database=name)) if exists else {}
        if extension in found:
            if schema not in ("", found[extension]):
                yield f"The extension {extension} in {name} stays in the schema {found[extension]}, not in {schema}."
        elif extension in waiting:
            pending.setdefault(extension, []).append(name)
        else:
            # An extension is created in the first schema of the path.
            path = f"SET LOCAL search_path = {quoted(schema or 'public')}"
            statement = f"{path}; CREATE EXTENSION {quoted(extension)} CASCADE"
            server.change(f"extension {extension} in {name}", statement, database=name)


def _set_privileges(server: Server, grant: grants.Grant, planned: Collection[str]) -> None:
    """Run a GRANT or REVOKE on objects that exist, all in one schema.

    :param planned: the schemas that check mode would have created.
    """
    kind, role, schema, database = grant["type"], grant["role"], grant["schema"], grant["database"]
    if unknown := set(grant["privileges"]) - {"ALL", *grants.PRIVILEGES[kind]}:
        raise PghaError(f"{role} cannot have {min(unknown)} on a {kind}.")
    revoke, everything = grant["state"] == "absent", grants.ALL_IN_SCHEMA in grant["objects"]
    values = {**grant, "revoke": revoke, "all": everything}
    privileges = "ALL" if "ALL" in grant["privileges"] else ", ".join(grant["privileges"])
    verb, preposition = ("REVOKE", "FROM") if revoke else ("GRANT", "TO")
    grantee = f"{preposition} {role if role == PUBLIC else quoted(role)}"

    def change(statement: str) -> None:
        server.change(f"{statement} in {database}", statement, database=database)

    # These come first, or a table that is created between the two statements would get neither.
    for creator in grant.get("default_for", ()) if everything else ():
        of_creator = {**values, "creator": creator, "code": grants.DEFAULT_CODES[kind]}
        if server.ask(DEFAULT_PENDING, of_creator, database=database):
            scope = f"FOR ROLE {quoted(creator)} IN SCHEMA {quoted(schema)}"
            change(f"ALTER DEFAULT PRIVILEGES {scope} {verb} {privileges} ON {kind.upper()}S {grantee}")
    on_planned = kind == "schema" and not revoke and any(name in planned for name in grant["objects"])
    if not on_planned and not server.ask(PENDING.format(objects=ACLS[kind]), values, database=database):
        return
    if everything:
        objects = f"ALL {kind.upper()}S IN SCHEMA {quoted(schema)}"
    else:
        prefix = f"{quoted(schema)}." if schema else ""
        objects = f"{kind.upper()} {', '.join(prefix + quoted(name) for name in grant['objects'])}"
    change(f"{verb} {privileges} ON {objects} {grantee}")


def _apply_grants(
    server: Server, declared: list[grants.Grant], databases: set[str], planned: Mapping[str, Collection[str]]
) -> Iterator[str]:
    """Apply the privileges on what exists. Yield a warning for what does not, and for each revoke without effect.

    :param planned: for each database, the schemas that check mode would have created.
    """
    revoked = []
    for grant in declared:
        role, database = grant["role"], grant["database"]
        ask, schemas = functools.partial(server.ask, database=database), planned.get(database, ())
        usable, absent = grants.resolved(ask, grant, schemas) if database in databases else ([], ["the database"])
        for part in usable:
            _set_privileges(server, part, schemas)
        if grant["state"] == "present":
            for what in absent:
                yield f"{role} gets no privilege on {what} ({database}) yet: deploy again once it exists."
        elif not server.check_mode:
            revoked.append((role, database, ask, usable))
    for role, database, ask, usable in revoked:
        if kept := [what for part in usable for what in grants.still_held(ask, part)]:
            yield f"{role} still has {', '.join(kept)} ({database}): {REMEDY}."
        if kept := [what for part in usable for what in grants.still_default(ask, part)]:
            yield f"{role} will still get {', '.join(kept)} ({database}): {DEFAULT_REMEDY}."


def _declared_settings(roles: Sequence[User], databases: Sequence[Database]) -> Iterator[settings.Declared]:
    for database in databases:
        if database.settings is not None:
            yield settings.Declared("", database.name, database.settings, "settings" in database.keep_unlisted)
    for role in roles:
        if role.settings is not None:
            yield settings.Declared(role.name, "", role.settings, "settings" in role.keep_unlisted)
        for name, values in role.database_settings.items():
            yield settings.Declared(role.name, name, values, "settings" in role.keep_unlisted)


def _set_settings(server: Server, declared: Sequence[settings.Declared], existing: set[str]) -> Iterator[str]:
    """Apply the settings, and yield a warning for those in a database that does not exist."""
    early = [one for one in declared if one.database and one.database not in existing]
    for one in early:
        yield f"{one.role} gets no settings in the database {one.database} yet: deploy again once it exists."
    settings.apply(server, (one for one in declared if one not in early))


def _drop(server: Server, users: Sequence[User], databases: Sequence[Database], existing: set[str]) -> None:
    for database in databases:
        if database.state == "absent" and database.name in existing:
            # Fails while a client is connected to it.
            server.change(f"drop the database {database.name}", f"DROP DATABASE {quoted(database.name)}")
    for user in users:
        if user.state == "absent" and server.ask("SELECT FROM pg_roles WHERE rolname = %s", (user.name,)):
            # Fails while it owns an object or has a privilege.
            server.change(f"drop the role {user.name}", f"DROP ROLE {quoted(user.name)}")


@acts
def apply(*, instance: Instance, users: Sequence[User], databases: Sequence[Database], check_mode: bool) -> Result:
    """Reconcile all roles, databases, schemas, extensions, privileges and settings, as root on the primary.

    Check mode cannot look into a database that it would create, so it shows no privileges there.
    ``pending`` has the databases of each extension that a call after the next restart of PostgreSQL will create.
    """
    kept_users = [user for user in users if user.state == "present"]
    kept_databases = [database for database in databases if database.state == "present"]
    roles = [user for user in kept_users if user.name != PUBLIC]
    declared_settings = list(_declared_settings(roles, kept_databases))
    with Server(instance, {}, check_mode=check_mode) as server:
        settings.refuse_unknown(server, declared_settings)
        for role in roles:
            set_up_role(server, role.name, role.attributes, role.password, role.connection_limit, expires=True)
        for database in kept_databases:
            _set_up_database(server, database)
        for role in roles:
            _set_memberships(server, role)
        existing = {name for (name,) in server.ask("SELECT datname FROM pg_database")}
        waiting, pending = _waiting_for_restart(server), dict[str, list[str]]()
        warnings, planned_schemas = list[str](), dict[str, list[str]]()
        for database in kept_databases:
            created = list(_set_up_schemas(server, database, exists=database.name in existing))
            planned_schemas[database.name] = created if check_mode else []
            warnings += _create_extensions(server, database, waiting, pending, exists=database.name in existing)
        planned = {database.name for database in kept_databases} - existing
        declared: list[grants.Grant] = [
            {**grant, "role": user.name}
            for user in kept_users
            for grant in user.privileges
            if grant["database"] not in planned
        ]
        # By database, because each needs a new connection.
        declared.sort(key=lambda grant: grant["database"])
        warnings += _apply_grants(server, declared, existing, planned_schemas)
        warnings += _set_settings(server, declared_settings, existing | planned)
        _drop(server, users, databases, existing)
    restart = [
        f"The extension {extension} is not created in {', '.join(names)} yet, because PostgreSQL has to restart to "
        "load its library or settings. Run rolling_restart.yml, which then creates it."
        for extension, names in pending.items()
    ]
    return {**server.result(), "pending": pending, "warnings": restart + warnings}


@acts
def generate_locales(*, databases: Sequence[Database], check_mode: bool) -> Result:
    """Generate the locales that this node lacks, and check that each has the character set of its database."""
    wanted = [database for database in databases if database.state == "present" and database.locale]
    lacking = locales.missing(run, (database.locale for database in wanted))
    for locale in () if check_mode else lacking:
        locales.generate(run, locale)
    for encoding, locale in dict.fromkeys((database.encoding or "UTF8", database.locale) for database in wanted):
        if why := locales.mismatch(encoding, locale, locales.charset_of(run, locale)):
            raise PghaError(f"pgha_databases: {why}.")
    return {"changed": bool(lacking), "generated": lacking}
