#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy, promote or take back a node of a standby cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _site
short_description: Copy, promote or take back a node of a standby cluster
description:
  - Long work runs detached and survives a lost connection. Repeat the call until RV(finished) is true.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  state:
    description:
      - V(following) copies the source unless the node has a copy, and V(rebuilt) also rewinds or replaces one.
      - V(assessed) checks that the node can be promoted, and V(promoted) promotes it.
      - V(held) makes it the test copy of a drill, and V(rehearsed) also lets it follow again.
      - V(managed) leaves it to the cluster manager, and V(alone) drops the replication slots of a former peer.
    type: str
    required: true
    choices: [following, rebuilt, assessed, promoted, held, rehearsed, managed, alone]
  force:
    description: Copy all data.
    type: bool
    default: false
  accept:
    description: The accepted risks.
    type: list
    elements: str
    default: []
  control_data:
    description: The output of C(pg_controldata) on a foreign source that has stopped.
    type: str
    default: ""
  token:
    description: A value of this run alone.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Check that the node can be promoted
  pgha.cluster._site:
    state: assessed
"""

RETURN = r"""
finished:
  description: False while the work goes on.
  returned: success
  type: bool
progress:
  description: How far it is.
  returned: while the work goes on
  type: str
awaits_operator:
  description: The promotion has caught up, and waits for a foreign source to be stopped.
  returned: while the work goes on
  type: bool
takeover:
  description: The figures of the drill.
  returned: when a drill is finished or held
  type: dict
lines:
  description: The plan, or what was done.
  returned: when the work is finished
  type: list
  elements: str
"""

import contextlib
import json
import time
from dataclasses import asdict
from typing import Any

from ..module_utils.common.boundary import run_module
from ..module_utils.model.site import SiteView
from ..module_utils.node.managers.base import manager_of
from ..module_utils.node.state import site_view
from ..module_utils.postgres import pgdata
from ..module_utils.runtime import detached
from ..module_utils.runtime.progress import ProgressFile, last_line
from ..module_utils.runtime.site_state import Phase
from ..module_utils.site import config as site_config
from ..module_utils.site import text_indexes
from ..module_utils.site.config import SiteConfig
from ..module_utils.site.copy import check_copy, copy, manage
from ..module_utils.site.promotion import STOP_THE_SOURCE, Promotion
from ..module_utils.site.rehearsal import Rehearsal
from ..module_utils.site.standby import Standby
from ..module_utils.site.survey import Survey

DRILLS = ("held", "rehearsed")
WAIT_SECONDS = 5.0
ABSENT_SECONDS = 30.0
"""A playbook that has not asked for the result for this long was interrupted."""


def _promotion(params: dict[str, Any], config: SiteConfig) -> Promotion:
    def attended() -> bool:
        return time.time() - config.file("attended").stat().st_mtime < ABSENT_SECONDS

    progress = ProgressFile(config.file("progress"))
    return Promotion(
        config,
        Standby(config),
        manager_of(config.node),
        Survey(config.peer),
        progress,
        attended,
        params["control_data"],
    )


def _rehearsal(params: dict[str, Any], config: SiteConfig) -> Rehearsal:
    return Rehearsal(config, Standby(config), ProgressFile(config.file("progress")), params["accept"], params["force"])


def _answers(config: SiteConfig) -> bool:
    standby = Standby(config)
    with contextlib.closing(standby.link):
        return standby.local() is not None


def _long_work(params: dict[str, Any], config: SiteConfig, *, keeps_copy: bool) -> dict[str, Any]:
    promotes = params["state"] == "promoted"

    def job() -> dict[str, Any]:
        if promotes:
            return {"changed": True, "lines": _promotion(params, config).run(params["accept"])}
        if params["state"] in DRILLS:
            view, hold = SiteView.of(site_view.read()), params["state"] == "held"
            record = _rehearsal(params, config).run(view.lag_bytes, view.lag_seconds, hold=hold)
            return {"changed": True, "lines": [], "takeover": asdict(record)}
        accept = "collation_mismatch" in params["accept"]
        if keeps_copy:
            new = config.state().unchecked or not _answers(config)
            warnings = check_copy(config, Standby(config), accept_collations=accept, new=new)
            return {"changed": False, "lines": [], "warnings": warnings}
        loss = "data_loss" in params["accept"]
        return copy(config, Standby(config), force=params["force"], accept_collations=accept, accept_loss=loss)

    if promotes:
        config.file("attended").touch()
    key = json.dumps([params[name] for name in ("state", "force", "accept", "control_data")])
    if (found := detached.follow(config.file("job"), key, job, WAIT_SECONDS, params["token"])) is not None:
        return {**found, "finished": True}
    progress = last_line(config.file("progress") if promotes else pgdata.beside(config.data, "progress"))
    if params["state"] in DRILLS:
        progress = last_line(config.file("progress")) or progress
    if not promotes:
        progress = last_line(config.file(text_indexes.PROGRESS)) or progress
    return {"changed": True, "finished": False, "progress": progress, "awaits_operator": STOP_THE_SOURCE in progress}


def work(params: dict[str, Any], config: SiteConfig, *, check: bool) -> dict[str, Any]:
    """Bring the node into a state."""
    state, phase, unchanged = params["state"], config.state().phase, {"changed": False, "finished": True, "lines": []}
    if state == "assessed":
        promotion = _promotion(params, config)
        with contextlib.closing(promotion.survey):
            return {**unchanged, "lines": promotion.assess(params["accept"])}
    if state in DRILLS and check:
        _rehearsal(params, config).assess()
    if state == "managed":
        return {**unchanged, "changed": phase is not Phase.MANAGED if check else manage(config, Standby(config))}
    if state == "alone":
        standby = Standby(config)
        return {**unchanged, "changed": not check and standby.runs() and standby.drop_peer_slots()}
    has_copy = phase in (Phase.FOLLOWING, Phase.SUPERSEDED) and pgdata.has_data(config.data)
    keeps_copy = state == "following" and has_copy
    if keeps_copy and not (config.state().unchecked or detached.is_pending(config.file("job")) or _answers(config)):
        return unchanged
    return {**unchanged, "changed": not keeps_copy} if check else _long_work(params, config, keeps_copy=keeps_copy)


def main() -> None:
    """Entry point."""
    states = ["following", "rebuilt", "assessed", "promoted", "held", "rehearsed", "managed", "alone"]
    arguments = {
        "state": {"type": "str", "required": True, "choices": states},
        "force": {"type": "bool", "default": False},
        "accept": {"type": "list", "elements": "str", "default": []},
        "control_data": {"type": "str", "default": ""},
        "token": {"type": "str", "default": "", "no_log": False},
    }
    run_module(arguments, lambda module: work(module.params, site_config.load(), check=module.check_mode))


if __name__ == "__main__":
    main()
