# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disables the logical subscriptions of data that may have lost commits.

A publisher never sends again what the subscriber has confirmed. A subscriber that has lost those commits continues
after the gap, without an error.
"""

from __future__ import annotations

import re
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ...common.errors import PghaError
from ...common.wait import wait_until
from ..gateway import Session

SECONDS = 60.0
POLL_SECONDS, CONNECT_SECONDS = 0.005, 0.1
PROMOTED = "SELECT 1 WHERE NOT pg_is_in_recovery()"
LISTED = (
    "SELECT quote_ident(subname) || ' in the database ' || quote_ident(datname) AS name "
    "FROM pg_subscription JOIN pg_database ON pg_database.oid = subdbid ORDER BY 1"
)
"""Also those that are disabled: they may have run during the lost commits, or a first attempt has disabled them."""
DISABLE = "UPDATE pg_subscription SET subenabled = false WHERE subenabled"
"""The catalog is shared. ALTER SUBSCRIPTION would need a session in each database, and fire its event triggers."""
SCRIPT = f"{DISABLE}\nSELECT encode(textsend(name), 'hex') AS subscription FROM ({LISTED}) AS listed\n"
"""For single-user mode, which starts no worker, and does not escape its output."""


def _report(names: Sequence[str]) -> list[str]:
    lines = [f"DISABLED: the subscription {name} may lack changes that its publisher has discarded." for name in names]
    advice = (
        "To resynchronise one: DROP SUBSCRIPTION, TRUNCATE its tables, and CREATE SUBSCRIPTION again. Until then its "
        "slot retains WAL on the publisher. See docs/guides/logical-replication.md."
    )
    return [*lines, advice] if lines else []


def report_of_script(output: str) -> list[str]:
    """Return the lines for the operator, from the output of :data:`SCRIPT`."""
    names = re.findall(r'subscription = "([0-9a-f]+)"', output)
    return _report([bytes.fromhex(name).decode(errors="replace") for name in names])


def disable(session: Session) -> list[str]:
    """Disable them on a primary, which may have no standby yet; return the lines for the operator."""
    session.ask(f"SET LOCAL synchronous_commit = local; {DISABLE}", seconds=SECONDS)
    return _report([name for (name,) in session.ask(LISTED, seconds=SECONDS)])


def disable_when_promoted(login: Mapping[str, Any], seconds: float) -> list[str]:
    """Do that as soon as a standby or a stopped server is a primary. An apply worker may start just before."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            with Session(**login) as session:
                wait_until(lambda: bool(session.ask(PROMOTED)), deadline, "PostgreSQL is promoted", POLL_SECONDS)
                return disable(session)
        except PghaError as error:
            if time.monotonic() >= deadline:
                raise PghaError(
                    "The logical subscriptions could not be disabled, and may continue after a gap.",
                    said=error.said or error.message,
                    next_step="if pg_subscription lists any, see docs/guides/logical-replication.md",
                ) from error
        time.sleep(CONNECT_SECONDS)
