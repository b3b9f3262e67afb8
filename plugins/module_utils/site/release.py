# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a node out of its primary cluster, so that it stays out after a reboot. Each step can be repeated."""

from __future__ import annotations

import contextlib
import time

from ..common.errors import PghaError
from ..common.wait import wait_until
from ..model.site import SITE_PREFIX
from ..node.managers.base import STOP_SECONDS, Manager, shut_down
from ..postgres import pgdata
from ..postgres.gateway import CHECKPOINT_SECONDS
from ..postgres.shutdown import Shutdown
from ..runtime.site_state import Phase, SiteState
from . import received
from .config import SiteConfig
from .standby import Standby

ARCHIVER_SECONDS = 2.0
"""The new primary cluster takes a full backup, so clients need not wait for this archive."""
SENDERS = "SELECT pid FROM pg_stat_replication WHERE starts_with(application_name, %s)"


def release(config: SiteConfig, state: SiteState, standby: Standby, manager: Manager) -> SiteState:
    """Have PostgreSQL stopped for good, and return the next state. The phase ``releasing`` is already stored."""
    spared = []
    if not state.superseded and standby.runs():
        with contextlib.suppress(PghaError):
            # While clients still work, so that the shutdown has little to write.
            standby.link.ask("CHECKPOINT", seconds=CHECKPOINT_SECONDS)
            spared = [pid for (pid,) in standby.link.ask(SENDERS, (SITE_PREFIX,))]
    standby.link.close()
    shutdown = Shutdown(config.data, spared, archiver_seconds=ARCHIVER_SECONDS)
    try:
        manager.let_go()
    finally:
        if state.superseded:
            shut_down(config.data)

    def stopped() -> bool:
        shutdown.step()
        return not pgdata.in_use(config.data)

    wait_until(stopped, time.monotonic() + STOP_SECONDS, "the cluster manager has stopped PostgreSQL", 0.02)
    manager.stopped(config.instance.unit)
    if state.superseded:
        return SiteState(Phase.SUPERSEDED, state.term)
    extent = received.extent(config)
    return SiteState(Phase.FOLLOWING, state.term, extent.history.timeline, extent.end.value)
