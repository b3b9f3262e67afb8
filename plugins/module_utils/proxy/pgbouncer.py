# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses PgBouncer's pool mode, and the settings that follow from it and from the installed version.

Pure. In transaction mode clients share server sessions, so one client's SET applies to another. Drivers also give their
prepared statements the same names, and a PgBouncer that does not track those lets one client execute another's.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..model.versions import Since, dotted

SESSION, TRANSACTION = "session", "transaction"
MODES = (SESSION, TRANSACTION, "statement")
TRACKED_STATEMENTS = 200
POOL_SIZE = 20
SESSION_POOL_SIZE = 100
"""In session mode a client beyond the pool waits until another disconnects."""
_FORGETS = re.compile(r"(?i)\s*(discard|deallocate)\s+all\b")


@dataclass(frozen=True)
class Pooling:
    """The user's settings with those that follow from the pool mode, and what to warn about.

    :ivar refusal: why a deploy must not begin.
    """

    settings: dict[str, Any]
    warning: str = ""
    refusal: str = ""


def _forgetting(settings: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings that drop all prepared statements after each transaction, the unnamed one included."""
    own = str(settings.get("server_reset_query", "")) if settings.get("server_reset_query_always") in (1, "1") else ""
    query = own if _FORGETS.match(own) else f"DEALLOCATE ALL; {own}".strip("; ")
    return {"server_reset_query": query, "server_reset_query_always": 1}


def _must_choose(mode: str) -> str:
    return (
        f"PgBouncer runs in {mode} mode, which the inventory does not ask for. In that mode one client's SET applies "
        "to others, so with row security one tenant can read another's rows.\n"
        "Next: choose with pgha_pgbouncer: {settings: {pool_mode: session}}, which restarts PgBouncer and needs a "
        f"server connection for each client; or with pool_mode: {mode}, if the application keeps no state in its "
        'session (docs/guides/proxies.md, "PgBouncer"). No host was changed.'
    )


def pooling(installed: Sequence[Mapping[str, Any]], settings: Mapping[str, Any]) -> Pooling:
    """Return the same settings for all hosts. The default is session mode.

    A cluster that runs in another mode keeps it until the operator chooses, because it may have more clients than
    PostgreSQL has connections. So a restore or a rotation of the secrets does not depend on that choice.

    :param installed: for each host, ``version`` as numbers, and the ``pool_mode`` that it is configured with, if any.
    """
    version = min(tuple(host["version"]) for host in installed)
    can_track, current = version >= Since.PGBOUNCER_TRACKS_STATEMENTS, {host.get("pool_mode") for host in installed}
    kept = next((mode for mode in MODES if mode in current and mode != SESSION), SESSION)
    mode = str(settings.get("pool_mode", kept)).lower()
    if mode == SESSION:
        return Pooling({"default_pool_size": SESSION_POOL_SIZE, **settings, "pool_mode": mode})
    refusal = "" if "pool_mode" in settings else _must_choose(mode)
    tracking = {"max_prepared_statements": TRACKED_STATEMENTS} if can_track else {}
    chosen = {"default_pool_size": POOL_SIZE, **tracking, **settings, "pool_mode": mode}
    if can_track and str(chosen["max_prepared_statements"]) not in ("0", "False"):
        return Pooling(chosen, refusal=refusal)
    return Pooling(
        chosen | _forgetting(settings),
        f"PgBouncer {dotted(version)} does not track prepared statements in {mode} mode"
        f"{' with max_prepared_statements 0' if can_track else ''}, so psycopg 3, asyncpg and JDBC fail at their "
        "defaults. Set pgha_pgbouncer.settings.pool_mode to session, or see docs/guides/drivers.md.",
        refusal,
    )
