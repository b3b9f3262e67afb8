# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects changes since the last deploy to what the safety rules depend on, on one node."""

from __future__ import annotations

import json
import xml.etree.ElementTree as ET
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from ..common.deploy import record as deploy_record
from ..common.runner import Runner
from ..common.system.systemd import ACTIVE, properties_of, show
from ..pacemaker import agent_hooks, cib_drift
from ..postgres.config.start_guard import PROGRAM, StartGuard
from ..postgres.instance import Instance
from .registry import stack_named

OPTIONS: dict[str, dict[str, Any]] = {
    "stack": {"type": "str", "required": True},
    "mode": {"type": "str", "default": "sync"},
    "vips": {"type": "list", "elements": "str"},
    "record": {"type": "path", "required": True},
    "config_directory": {"type": "path"},
}
PROGRAMS = (
    "disk-lost disk-watch fence-peer guard is-followed is-overtaken is-superseded nfs-server pg-ctl psql recall "
    "start-permit watch"
)
FILES = (
    *(f"/usr/local/sbin/pgha-{name}" for name in PROGRAMS.split()),
    "/usr/local/lib/pgha/ocf-shellfuncs",
    "/usr/local/lib/pgha/shutdown.py",
    "/usr/local/lib/pgha/drbd/*",
    "/usr/lib/ocf/resource.d/pgha/*",
    "/usr/lib/pgha/pgha-agent-hand",
    "/usr/lib/pgha/current",
    "/usr/lib/pgha/releases/*/pgha/daemons/*.py",
    "/usr/lib/pgha/releases/*/pgha/ocf/*.py",
    "/usr/lib/pgha/releases/*/pgha/postgres/shutdown.py",
    "/usr/bin/pgha-agent",
    "/etc/pgha/agent.json",
    "/etc/pgha/fence.json",
    "/etc/pgha/node.json",
    "/etc/pgha/patroni.json",
    "/etc/pgha/pgsql.json",
    "/etc/pgha/zookeeper/zoo.cfg",
    "/etc/patroni/config.yml",
    "/etc/pgha/standby.conninfo",
    "/etc/sudoers.d/pgha-agent",
    "/etc/systemd/system/pgha-*.service",
    "/etc/systemd/system/*.service.d/pgha*.conf",
    "/etc/needrestart/conf.d/pgha.conf",
    "/etc/corosync/corosync.conf",
    "/etc/corosync/authkey",
    "/etc/keepalived/keepalived.conf",
    "/etc/drbd.d/*",
    "/etc/nfs.conf.d/pgha.conf",
)
"""Of the files in the deploy record, those that only a deploy may change."""
SECRETS = ("/etc/pgha/*", "/etc/postgresql/*/pgha-server.key", "/var/lib/postgresql/.pgpass")
"""Others may change these too, but not their permissions (S6)."""
SERVICES = {
    "/etc/systemd/system/pgha-guard.service": "pgha-guard.service",
    "/etc/systemd/system/pgha-watch.service": "pgha-watch.service",
    "/etc/systemd/system/pgha-disk-watch.service": "pgha-disk-watch.service",
    "/etc/systemd/system/pgha-recall.service": "pgha-recall.service",
    "/etc/systemd/system/pgha-observer.service": "pgha-observer.service",
    "/etc/systemd/system/multi-user.target.wants/pgha-health.service": "pgha-health.service",
    "/etc/systemd/system/patroni.service.d/pgha.conf": "patroni.service",
    "/etc/systemd/system/pgha-zookeeper.service": "pgha-zookeeper.service",
    "/etc/systemd/system/keepalived.service.d/pgha.conf": "keepalived.service",
}
"""The service that must be running and enabled if the deploy installed that file."""
STATES = ("ActiveState", "UnitFileState", "Restart")
HOOK_STEP = (
    "install the previous version of the package resource-agents and hold it (apt-mark hold resource-agents), or a "
    "release of pgha.cluster that supports the new one"
)


def changed_files(traces: Mapping[str, str]) -> Iterator[str]:
    """Compare files with their traces in the deploy record: mode, owner, group and content."""
    for path, left in traces.items():
        managed, secret = (any(fnmatchcase(path, one) for one in patterns) for patterns in (FILES, SECRETS))
        if not managed and not secret:
            continue
        now = deploy_record.files([path]).get(path)
        if now is None:
            if managed:
                yield f"{path} is missing"
        elif now.split()[:3] != left.split()[:3]:
            yield f"the mode or owner of {path} has changed since the last deploy"
        elif managed and now.split()[:4] != left.split()[:4]:
            yield f"{path} has changed since the last deploy"


def _state(runner: Runner, unit: str) -> dict[str, str]:
    return properties_of(unit, show(runner, unit, STATES), STATES)


def _services(runner: Runner, traces: Mapping[str, str]) -> Iterator[str]:
    for unit in (unit for path, unit in SERVICES.items() if path in traces):
        state = _state(runner, unit)
        if state["ActiveState"] not in ACTIVE:
            yield f"{unit} is not running ({state['ActiveState']})"
        if state["UnitFileState"] != "enabled":
            yield f"{unit} does not start at boot ({state['UnitFileState'] or 'not installed'})"


def start_mode(config_directory: Path) -> str:
    """Return the mode in start.conf, as pg_ctlcluster reads it."""
    path = config_directory / "start.conf"
    lines = path.read_text(encoding="utf-8", errors="replace").splitlines() if path.exists() else []
    return next(filter(None, (line.partition("#")[0].strip() for line in lines)), "auto")


def _autostart(runner: Runner, instance: Instance) -> Iterator[str]:
    if (mode := start_mode(instance.config)) != "manual":
        yield f"{instance.config}/start.conf says {mode} instead of manual"
    for unit in ("postgresql.service", instance.unit):
        state = _state(runner, unit)
        if state["UnitFileState"] == "enabled":
            yield f"{unit} is enabled, but only the cluster manager may start PostgreSQL"
        if state["Restart"] != "no":
            yield f"{unit} has Restart={state['Restart']}, but only the cluster manager may start PostgreSQL"


def _traces(record: Path) -> Mapping[str, str]:
    try:
        return dict(json.loads(record.read_text(encoding="utf-8"))["traces"])
    except (OSError, ValueError, KeyError):
        return {}


def look(
    runner: Runner,
    given: Mapping[str, Any],
    *,
    name: str,
    instance: Instance | None,
    cib: ET.Element | None,
    fenced: bool,
) -> list[dict[str, str]]:
    """Return each difference as C(problem) and C(step); the step is empty if a deploy undoes it.

    :param given: the fields of ``survey.Drift``.
    :param instance: None if the service is not PostgreSQL.
    :param cib: None if Pacemaker does not run.
    """
    capabilities, traces = stack_named(given["stack"]).capabilities, _traces(Path(given["record"]))
    here = [(text, "") for text in (*changed_files(traces), *_services(runner, traces))]
    if instance and instance.postgresql_conf.exists():
        here += [(text, "") for text in _autostart(runner, instance)]
        if capabilities.streaming:
            guard = StartGuard(instance.config, instance.data, bound=not capabilities.lease)
            here += [(gap.text, "") for gap in guard.gaps()]
            if guard.is_open():
                step = f"check again in 30 s; or, if it persists, on {name}: {PROGRAM.name} settle"
                here.append(("PostgreSQL is stopped and has a start permit, so that anything can start it", step))
    found = [(f"drift on {name}: {text}", step) for text, step in here]
    if instance and not capabilities.streaming and (traces or cib is not None):
        found += [(f"on {name}, {one}", HOOK_STEP) for one in agent_hooks.problems()]
    if cib is not None:
        changed = cib_drift.drift(
            cib, streaming=capabilities.streaming, mode=given["mode"], fenced=fenced, vips=given.get("vips")
        )
        found += [(f"drift: {text}", step) for text, step in changed]
    return [{"problem": problem, "step": step} for problem, step in found]
