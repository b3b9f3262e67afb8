# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Can each database be opened? Only a new session loads its locale and its libraries, and reads its directory."""

from __future__ import annotations

import time
from collections.abc import Iterator

from ...common.errors import PghaError
from ...model.rehearsal import PROMOTION, Obstacle
from ...postgres import gateway
from ...postgres.contents.own_roles import Ask
from ...postgres.local.link import is_timeout
from ..config import NodeConfig
from . import logins

ROUND_SECONDS, OPEN_SECONDS = 5.0, 2.0
DATABASES = """
SELECT datname, row_number() OVER (PARTITION BY datcollate, datctype, dattablespace ORDER BY random()) = 1 AS leads
FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2 AND datname <> 'postgres'
ORDER BY leads DESC, random()
"""
"""One database of each locale and tablespace leads. The limit -2 marks one whose DROP was interrupted."""
LOGIN_TRIGGERS = "SELECT FROM pg_settings WHERE name = 'event_triggers'"


def _refusal(config: NodeConfig, name: str, options: str) -> str:
    """Return why a database cannot be opened. A lock, or a server that is slow or full, says nothing about that."""
    try:
        gateway.Session(
            **logins.local_parameters(config, database=name), options=options, patience=OPEN_SECONDS
        ).close()
    except PghaError as error:
        return "" if is_timeout(error) else logins.refusal(error)
    return ""


def attempts(config: NodeConfig, ask: Ask, options: str) -> Iterator[Obstacle]:
    """Open those that lead, and as many others as the time allows. Name the same broken database each time."""
    deadline, refused = time.monotonic() + ROUND_SECONDS, {}
    # The application's trigger may write.
    options += " -c event_triggers=off" if ask(LOGIN_TRIGGERS) else ""
    for name, leads in ask(DATABASES):
        if not leads and time.monotonic() > deadline:
            break
        if said := _refusal(config, name, options):
            refused[name] = said
    # One may just have been dropped, renamed or closed.
    if refused and (names := refused.keys() & dict(ask(DATABASES))):
        said = refused[min(names)]
        fix = logins.locale_fix(config.name, said) or f"remove that cause on {config.name}; see its server log"
        yield Obstacle(PROMOTION, f"the database {min(names)} cannot be opened: {said}", fix)
