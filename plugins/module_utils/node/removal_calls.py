# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of ``remove_cluster.yml`` and ``remove_standby.yml`` on a host. They delete no data and no backup."""

from __future__ import annotations

import shutil
from pathlib import Path

from ..common.calls import Result, acts, reads
from ..common.deploy.remote_call import CACHE
from ..common.runner import run
from ..postgres.instance import Instance
from ..runtime import detached
from .removal import JOURNAL, Duties, Removal

JOB = Path("/run/pgha-removal")
WAIT_SECONDS = 10.0


def _result(removal: Removal) -> Result:
    return {"changed": bool(removal.done), "done": removal.done}


@reads
def was_interrupted() -> Result:
    """Return whether this node has the journal of a removal."""
    return {"interrupted": JOURNAL.exists()}


@acts
def stop_standby(cluster: str, instance: Instance) -> Result:
    """Stop a standby for good."""
    removal = Removal(cluster, run)
    removal.stop_standby(instance)
    return _result(removal)


@acts
def withdraw(cluster: str, instance: Instance, vips: list[str]) -> Result:
    """Stop a standby of pgha-agent for good, while its primary goes on."""
    removal = Removal(cluster, run)
    removal.withdraw(instance, vips)
    return _result(removal)


@acts
def free_primary(cluster: str, instance: Instance, slots: list[str], token: str, *, gives_back: bool = False) -> Result:
    """Restart the primary under systemd. Detached, so that PostgreSQL starts again even if the controller is lost."""

    def job() -> Result:
        removal = Removal(cluster, run)
        removal.free_primary(instance, slots, gives_back=gives_back)
        return _result(removal)

    # The token is the key: the result of an interrupted run says nothing about a cluster that was deployed since.
    return detached.follow(JOB, token, job, WAIT_SECONDS, token) or {"finished": False}


@acts
def clear_host(cluster: str, vips: list[str], duties: Duties) -> Result:
    """Stop the remaining services and delete their secrets, and last the copy of the code that this runs from."""
    removal = Removal(cluster, run)
    removal.clear_host(vips, duties)
    shutil.rmtree(CACHE, ignore_errors=True)
    return _result(removal)


@acts
def leave(cluster: str, duties: Duties) -> Result:
    """Stop the proxies of a standby whose cluster goes on, and delete its secrets."""
    removal = Removal(cluster, run)
    removal.leave(duties)
    return _result(removal)
