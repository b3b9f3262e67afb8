# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks do on a node of a standby cluster. Long work runs detached, and survives a lost connection."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ..common.calls import Result, acts, reads
from ..model.site import SiteView
from ..node.managers.base import manager_of
from ..node.state import site_view
from ..postgres import pgdata
from ..runtime import detached
from ..runtime.progress import ProgressFile, last_line
from ..runtime.site_state import Phase
from . import copy, text_indexes
from .config import SiteConfig, load
from .promotion import Promotion
from .rehearsal import Rehearsal
from .standby import Standby
from .survey import Survey

WAIT_SECONDS = 5.0
ABSENT_SECONDS = 30.0
"""A playbook that has not asked for the result for this long was interrupted."""


def _follow_job(config: SiteConfig, request: list[Any], job: Callable[[], Result], token: str, *files: Path) -> Result:
    """Return the result of the job, or its progress from the first of the files that has one."""
    found = detached.follow(config.file("job"), json.dumps(request), job, WAIT_SECONDS, token)
    if found is not None:
        return found
    return {"changed": True, "finished": False, "progress": next(filter(None, map(last_line, files)), "")}


def _answers(config: SiteConfig) -> bool:
    standby = Standby(config)
    with contextlib.closing(standby.link):
        return standby.local() is not None


@acts
def follow(
    *, rebuild: bool = False, force: bool = False, accept: Sequence[str] = (), token: str, check_mode: bool
) -> Result:
    """Copy the source, or check the copy that the node has.

    :param rebuild: rewind or replace that copy.
    :param force: copy all data.
    """
    config, collations = load(), "collation_mismatch" in accept
    has_copy = config.state().phase in (Phase.FOLLOWING, Phase.SUPERSEDED) and pgdata.has_data(config.data)
    keeps_copy = has_copy and not rebuild
    if check_mode:
        return {"changed": not keeps_copy, "lines": []}
    if keeps_copy and not (config.state().unchecked or detached.is_pending(config.file("job")) or _answers(config)):
        return {"lines": []}

    def job() -> Result:
        if keeps_copy:
            new = config.state().unchecked or not _answers(config)
            return {
                "lines": [],
                "warnings": copy.check_copy(config, Standby(config), accept_collations=collations, new=new),
            }
        loss = "data_loss" in accept
        return copy.copy(config, Standby(config), force=force, accept_collations=collations, accept_loss=loss)

    files = config.file(text_indexes.PROGRESS), pgdata.beside(config.data, "progress")
    return _follow_job(config, ["follow", rebuild, force, accept], job, token, *files)


@acts
def rehearse(*, hold: bool, force: bool = False, accept: Sequence[str] = (), token: str, check_mode: bool) -> Result:
    """Make the node the test copy of a drill. Unless it is held, it then follows again."""
    config = load()

    def rehearsal() -> Rehearsal:
        return Rehearsal(config, Standby(config), ProgressFile(config.file("progress")), list(accept), force)

    def job() -> Result:
        view = SiteView.of(site_view.read())
        return {"changed": True, "takeover": asdict(rehearsal().run(view.lag_bytes, view.lag_seconds, hold=hold))}

    if check_mode:
        rehearsal().assess()
        return {"changed": True}
    files = config.file(text_indexes.PROGRESS), config.file("progress"), pgdata.beside(config.data, "progress")
    return _follow_job(config, ["rehearse", hold, force, accept], job, token, *files)


def _promotion(config: SiteConfig, control_data: str) -> Promotion:
    def attended() -> bool:
        return time.time() - config.file("attended").stat().st_mtime < ABSENT_SECONDS

    manager, progress = manager_of(config.node), ProgressFile(config.file("progress"))
    return Promotion(config, Standby(config), manager, Survey(config.peer), progress, attended, control_data)


@reads
def assess(accept: Sequence[str] = (), control_data: str = "") -> Result:
    """Check that the node can be promoted.

    :param control_data: the output of ``pg_controldata`` on a foreign source that has stopped.
    """
    promotion = _promotion(load(), control_data)
    with contextlib.closing(promotion.survey):
        return {"lines": promotion.assess(accept)}


@acts
def promote(accept: Sequence[str] = (), control_data: str = "", *, token: str) -> Result:
    """Take over from the source. The progress asks the operator to stop a foreign one."""
    config = load()

    def job() -> Result:
        return {"changed": True, "lines": _promotion(config, control_data).run(accept)}

    config.file("attended").touch()
    return _follow_job(config, ["promote", accept, control_data], job, token, config.file("progress"))


@acts
def manage(*, check_mode: bool) -> Result:
    """Leave the node to the cluster manager."""
    config = load()
    return {
        "changed": config.state().phase is not Phase.MANAGED if check_mode else copy.manage(config, Standby(config))
    }


@acts
def drop_peer_slots() -> Result:
    """Drop the replication slots of a former peer."""
    standby = Standby(load())
    return {"changed": standby.runs() and standby.drop_peer_slots()}
