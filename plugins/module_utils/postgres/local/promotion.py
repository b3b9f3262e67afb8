# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the recovery of a running standby."""

from __future__ import annotations

from collections.abc import Callable

from ...common.runner import Runner
from ...model.versions import BUFFER_PIN_EVENTS
from ..instance import Instance
from .link import QUERY_SECONDS, SqlSession

PROMOTE_RETRY_SECONDS = 0.01
RECOVERING = "SELECT pg_is_in_recovery()"
BLOCKED = f"""EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
AND (starts_with(wait_event, 'RecoveryConflict') OR wait_event_type = 'Lock' OR wait_event IN {BUFFER_PIN_EVENTS}))"""
"""Whether queries block WAL replay on a standby.

They can do so for max_standby_streaming_delay, 30 seconds by default (PostgreSQL documentation, "Handling Query
Conflicts"), and no node accepts writes until the replay is complete.
"""
TERMINATE_BLOCKERS = f"""SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
WHERE backend_type = 'client backend' AND (xact_start IS NOT NULL OR state = 'disabled') AND pid <> pg_backend_pid()
AND NOT starts_with(application_name, 'pgha') AND {BLOCKED}"""
"""Terminates all open transactions but pgha's own, because PostgreSQL does not show which one blocks the replay.

With track_activities off a session's state is ``disabled``, and its transaction is not shown.
"""
PROMOTE = f"SELECT pg_promote(false), {BLOCKED}"


def request(session: SqlSession, terminate_blockers: Callable[[], object]) -> None:
    """Ask for the promotion. Repeat it: a request that arrives while recovery retries the lost primary is seen late.

    :param terminate_blockers: runs :data:`TERMINATE_BLOCKERS` as a superuser.
    """
    if session.ask(PROMOTE)[0][1]:
        terminate_blockers()


def signal(instance: Instance, as_owner: Runner) -> None:
    """Ask for the promotion of a standby that admits no session. It finishes its replay first."""
    argv = [instance.program("pg_ctl"), "promote", "--no-wait", "-D", instance.data_directory]
    as_owner(argv, timeout=QUERY_SECONDS * 5)
