# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rebuilds a lost, damaged or outdated state file of pgha-site from the data directory.

``managed`` is a safe answer for a stopped node that was released, because its cluster manager has recorded that too.
"""

from __future__ import annotations

from pathlib import Path

from ..common.system.proc import text_of
from ..common.unknown import Unknown
from ..postgres import pgdata
from ..runtime import site_state
from ..runtime.site_state import Phase, SiteState
from .config import CLUSTER, SiteConfig
from .follower import LOG
from .standby import Standby


def repaired(config: SiteConfig, standby: Standby) -> SiteState:
    """Return the state. If need be, first store the one that the last start of PostgreSQL shows.

    Call it under ``config.exclusive()``, and act on the result: a second read could find the file damaged again.
    """
    stored = site_state.load(Path(config.state_directory))
    if isinstance(stored, SiteState) and stored.phase is not Phase.MANAGED:
        return stored
    own, pid = f"config_file={standby.conf}", pgdata.postmaster_pid(config.data)
    runs_here = pid is not None and own in text_of(Path(f"/proc/{pid}/cmdline"))
    ran_here = pid is None and standby.conf.exists() and own in text_of(config.data / "postmaster.opts")
    if runs_here or (ran_here and not isinstance(stored, SiteState)):
        follows = (config.data / "standby.signal").exists()
        state = SiteState(Phase.FOLLOWING if follows else Phase.SUPERSEDED, unchecked=config.peer.kind != CLUSTER)
    elif isinstance(stored, Unknown):
        state = SiteState()
    else:
        return stored or SiteState()
    config.store(state)
    LOG.error("the state file was lost, damaged or outdated; by its data directory this node is %s", state.phase)
    return state
