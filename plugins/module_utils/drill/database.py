# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scratch database of a drill, and the unprivileged role that owns it. Only the primary acts."""

from __future__ import annotations

import contextlib
import datetime

from ..common.calls import Result, acts, hiding
from ..common.errors import PghaError
from ..node import config
from ..node.state.service import PostgresProbe
from ..node.state.snapshot import PRIMARY
from ..postgres import session
from ..postgres.gateway import CHECKPOINT_SECONDS, SUPERUSER, Session
from .traffic import NAME

OWNER = "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = %s"


def _primary() -> Session | None:
    node = config.load()
    with contextlib.closing(PostgresProbe(node)) as probe:
        if probe.read([]).state != PRIMARY:
            return None
    return Session(owner=SUPERUSER, options=session.options(session.PASSWORD), **node.instance.login())


def _drop(local: Session) -> bool:
    owners = [owner for (owner,) in local.ask(OWNER, (NAME,))]
    if owners not in ([], [NAME]):
        raise PghaError(f"The database {NAME} belongs to {owners[0]}, and not to a drill.", next_step="rename it")
    # Dropping a database waits for a checkpoint.
    local.ask(f"DROP DATABASE IF EXISTS {NAME} WITH (FORCE)", seconds=CHECKPOINT_SECONDS)
    local.ask(f"DROP ROLE IF EXISTS {NAME}", seconds=CHECKPOINT_SECONDS)
    return bool(owners)


@acts
@hiding("password")
def create(password: str) -> Result:
    """Replace what an earlier drill has left. The password expires after a day, in case the drill is interrupted."""
    if (local := _primary()) is None:
        return {}
    with contextlib.closing(local):
        _drop(local)
        until = (datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=1)).isoformat()
        local.ask(f"CREATE ROLE {NAME} LOGIN PASSWORD %s VALID UNTIL %s", (password, until), seconds=60)
        local.ask(f"CREATE DATABASE {NAME} OWNER {NAME} TEMPLATE template0", seconds=CHECKPOINT_SECONDS)
    return {"changed": True}


@acts
def drop() -> Result:
    """Drop both."""
    if (local := _primary()) is None:
        return {}
    with contextlib.closing(local):
        return {"changed": _drop(local)}
