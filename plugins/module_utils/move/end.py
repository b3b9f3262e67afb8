# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends a move. The side that takes the writes goes on; the databases of the other refuse connections.

This module util is private to the collection.
"""

from __future__ import annotations

from ..common.text.sql import quoted
from ..model.move import ROLE
from . import gate, stream
from .follow import UNFINISHED, drop_database
from .side import Say, Side


def _retire(side: Side, database: str, say: Say) -> None:
    """Without its gate, a client that was left running would write to it."""
    alter = f"ALTER DATABASE {quoted(database)}"
    side.ask(f"{alter} SET default_transaction_read_only = on; {alter} ALLOW_CONNECTIONS true")
    side.session(database)
    side.ask(f"{alter} ALLOW_CONNECTIONS false")
    gate.end_sessions(side, database)
    stream.unsubscribe(side, database)
    gate.remove(side, database, say)
    side.ask(f"{alter} RESET default_transaction_read_only")


def clean(side: Side, say: Say) -> None:
    """Remove everything but the role."""
    record = side.record
    for database in side.moved():
        if record.writable:
            stream.unsubscribe(side, database)
            gate.remove(side, database, say)
        else:
            _retire(side, database, say)
        stream.drop_slots(side, database, record.partner)
    drop_database(side, UNFINISHED)


def drop_role(side: Side) -> None:
    """Drop it, and with it the record. A session cannot drop its own user."""
    [first] = side.column("SELECT oid::regrole::text FROM pg_authid WHERE oid = 10")
    side.ask(f"SET SESSION AUTHORIZATION {first}; DROP ROLE IF EXISTS {ROLE}")
