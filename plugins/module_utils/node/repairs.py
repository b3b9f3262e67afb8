# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts right what someone has changed in a running server's replication settings. ALTER SYSTEM outranks our files."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ..common.settings_file import read_settings
from ..common.system.users import OWNER, acting_as
from ..postgres import conninfo
from ..postgres.config import auto_conf, conf_lines
from ..postgres.local import upstream
from ..postgres.local.processes import Processes
from .config import NodeConfig
from .state.snapshot import STANDBY, Snapshot

AGENT_SETTINGS = Path("/etc/pgha/agent.json")
IDENTITY = ("host", "port", "user", "application_name")


def _restore_upstream(data: Path, settings: Path) -> list[str]:
    """For a standby of pgha-agent, which keeps its connection in that same file. A deploy sets its timeouts."""
    agent, path = read_settings(settings, dict), data / auto_conf.NAME
    if "nodes" in agent:
        # The upstream changes with each election, and only the agent knows when a standby may follow it.
        return []
    with acting_as(OWNER):
        values = {name: line.value for name, line in conf_lines.in_effect(conf_lines.read(path, data)).items()}
        has, wanted = (conninfo.parameters(text) for text in (values.get("primary_conninfo", ""), agent["conninfo"]))
        right = {
            **{name: False for name in values if name.startswith("recovery_target")},
            "primary_conninfo": all(has.get(key) == wanted.get(key) for key in IDENTITY),
            "primary_slot_name": values.get("primary_slot_name") == agent["slot"],
            "recovery_target_timeline": values.get("recovery_target_timeline", "latest") == "latest",
        }
        if wrong := [name for name, is_right in right.items() if not is_right]:
            upstream.set_upstream(
                path,
                agent["conninfo"],
                agent["slot"],
                auto_conf.without(auto_conf.read(data), wrong.__contains__),
                0o600,
            )
    return wrong


def _remove_overrides(data: Path) -> list[str]:
    with acting_as(OWNER):
        names = [name for name in auto_conf.names(auto_conf.read(data)) if auto_conf.is_connection(name)]
        return names if names and upstream.remove_overrides(data) else []


def repair(config: NodeConfig, state: Snapshot, agent_settings: Path = AGENT_SETTINGS) -> Iterator[str]:
    """Describe each repair. pgha-agent sets ``synchronous_standby_names`` again by itself."""
    view, data = state.manager, config.instance.data
    if not (config.streaming and state.role and view.primary) or view.paused or view.switchover:
        return
    if config.agent:
        names = _restore_upstream(data, agent_settings) if state.role == STANDBY else []
    else:
        names = _remove_overrides(data)
    if names:
        Processes(data).reload()
        yield f"{', '.join(names)} had been changed in {auto_conf.NAME} on {config.name}: undid that"
