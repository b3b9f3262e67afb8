# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the agent reaches the local PostgreSQL: its SQL sessions, and the privileged helper for everything else."""

from __future__ import annotations

from pathlib import Path

from ...common.errors import PghaError
from ...postgres.instance import Instance
from ...postgres.local.link import QUERY_SECONDS, Connect, SqlSession, open_session

ROLE = "pgha_agent"
DATABASE = "pgha"
HELPER = ["sudo", "-n", "/usr/lib/pgha/pgha-agent-hand"]
"""The command line of :mod:`..actions.privileged_helper`."""
HELPER_SECONDS = 20.0
NEEDS_RESTART = 3
"""The helper's exit status for a :class:`NeedsRestartError`."""
START_OPTIONS = Path("/run/pgha-start-options")
"""The environment file from which PostgreSQL's unit takes further options of pg_ctlcluster."""


class NeedsRestartError(PghaError):
    """A standby admits no session. In strict mode only a start then proves that its commits will wait."""


def connector(instance: Instance) -> Connect:
    """Return a function that opens a session of the agent's role."""

    def connect(database: str = "postgres", options: str = "", patience: float = QUERY_SECONDS) -> SqlSession:
        login = {**instance.login(ROLE), "dbname": database}
        return open_session({**login, "options": options, "application_name": "pgha-agent", "patience": patience})

    return connect
