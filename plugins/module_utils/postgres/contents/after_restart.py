# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the declared extensions that a deploy had to leave until PostgreSQL had loaded their libraries."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from ...common.calls import Result, acts
from ..instance import Instance
from .application import PUBLIC, Database, Schema, User, apply
from .objects import Server


def _lacks_an_extension(server: Server, database: Database) -> bool:
    wanted = {*database.extensions, *(extension for schema in database.schemas for extension in schema.extensions)}
    installed = server.ask("SELECT extname FROM pg_extension", database=database.name) if wanted else []
    return bool(wanted - {name for (name,) in installed})


def _only_extensions(database: Database) -> Database:
    schemas = [Schema(schema.name, "present", schema.extensions) for schema in database.schemas if schema.extensions]
    return Database(database.name, "present", database.extensions, schemas=schemas)


@acts
def create_extensions(*, instance: Instance, users: Sequence[User], databases: Sequence[Database]) -> Result:
    """On the primary, create the missing extensions, and apply the privileges in their databases.

    The inventory may have edits that are not deployed yet, so no role or database is created, changed or dropped.
    """
    # With one disk that moves, PostgreSQL runs on one node only.
    if not Path(instance.socket).exists():
        return {}
    with Server(instance, {}, check_mode=True) as server:
        if server.ask("SELECT pg_is_in_recovery()")[0][0]:
            return {}
        existing = {name for (name,) in server.ask("SELECT datname FROM pg_database")}
        roles = {PUBLIC, *(name for (name,) in server.ask("SELECT rolname FROM pg_roles"))}
        lacking = {
            database.name: _only_extensions(database)
            for database in databases
            if database.state == "present" and database.name in existing and _lacks_an_extension(server, database)
        }
    grantees = [
        User(user.name, "present", [], [], ["member_of"], privileges)
        for user in users
        if user.state == "present"
        and user.name in roles
        and (privileges := [grant for grant in user.privileges if grant["database"] in lacking])
    ]
    return apply(instance=instance, users=grantees, databases=[*lacking.values()], check_mode=False) if lacking else {}
