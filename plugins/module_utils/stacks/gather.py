# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gathers the facts of this database node, for the playbooks and the command ``pgha``."""

from __future__ import annotations

import grp
import json
import os
import pwd
import time
from dataclasses import asdict, replace
from pathlib import Path
from shutil import which
from typing import Any

from ..common.runner import Runner, output_of
from ..common.system.systemd import ACTIVE, properties_of, show
from ..fencing import watchdog
from ..migrations.lower_limits import can_lower
from ..migrations.resource_agent import last_synchronous_standby
from ..model.codes import Code
from ..model.service import Condition, Role
from ..node import config
from ..node.monitoring.backup_watch import local_state
from ..node.state import inspection, snapshot
from ..pacemaker.state import STOPPED
from ..postgres import info as postgres
from ..postgres.instance import Instance
from ..postgres.local import disk_probe
from ..postgres.local.processes import Processes
from ..postgres.rebuild import pgdata_layout
from ..storage.drbd import state as drbd
from ..storage.shared_disk.gateway import SharedDisk
from ..upgrade.places import JOURNAL
from . import drift, fence_probe, managers
from .node_facts import NAMED_CONDITIONS

UNIT_PROPERTIES = ("LoadState", "ActiveState", "User", "Group")


def addresses(runner: Runner) -> list[str]:
    """Return the IP addresses of this node, except for loopback.

    A new node may lack ``ip``, because this runs before the deploy installs it.
    """
    if which("ip") is None:
        return []
    argv = ["ip", "-json", "address", "show"]
    output = output_of(argv, "The addresses of this node cannot be read.", timeout=10, runner=runner)
    links = json.loads(output or "[]")
    return [entry["local"] for link in links for entry in link.get("addr_info", []) if entry.get("scope") != "host"]


def unheard(runner: Runner, port: int, own: list[str]) -> list[str]:
    """Return those of a node's addresses on which nothing listens on a port."""
    argv = ["ss", "--no-header", "--listening", "--tcp", "--numeric", f"sport = :{port}"]
    output = output_of(argv, "The sockets of this node cannot be read.", timeout=10, runner=runner)
    # Local address and port are the fourth column; an IPv6 one is in brackets, and may name its interface.
    ends = [line.split()[3].rpartition(":")[0].partition("%")[0].strip("[]") for line in output.splitlines()]
    return [address for address in own if not {address, "*", "::" if ":" in address else "0.0.0.0"} & set(ends)]


def service_of(unit: str, shown: str, *, mounted: bool) -> dict[str, Any]:
    """Return the facts of a unit that replaces PostgreSQL. It is the primary if it runs with its file system mounted.

    :param shown: the output of ``systemctl show``.
    :param mounted: whether something is mounted on its directory.
    """
    properties = properties_of(unit, shown, UNIT_PROPERTIES)
    running = properties["ActiveState"] in ACTIVE
    if properties["LoadState"] != "loaded":
        role = "none"
    elif running:
        role = "primary" if mounted else Role.UNMANAGED.value
    else:
        role = "stopped"
    owner = {"user": properties["User"], "group": properties["Group"]}
    return {"unit": unit, "role": role, "running": running, "state": properties["ActiveState"], **owner}


def unit(given: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Return the facts of a systemd unit and its mount point."""
    shown = show(runner, f"{given['unit']}.service", UNIT_PROPERTIES)
    return service_of(given["unit"], shown, mounted=os.path.ismount(given["directory"]))


def owner(user: str, group: str) -> dict[str, Any]:
    """Return the service's user and group with all IDs of this node; empty for a service that runs as root."""
    users = {entry.pw_name: entry.pw_uid for entry in pwd.getpwall()}
    groups = {entry.gr_name: entry.gr_gid for entry in grp.getgrall()}
    return {"user": user, "group": group or user, "users": users, "groups": groups} if user else {}


def condition(service: dict[str, Any], data_directory: Path) -> Condition:
    """Return what the role of PostgreSQL does not show.

    :param service: its facts.
    """
    problem = service.get("problem", "")
    if problem in NAMED_CONDITIONS:
        return NAMED_CONDITIONS[problem]
    if service.get("role") != Role.NOT_ANSWERING:
        return Condition.NORMAL
    if Processes(data_directory).status() in ("starting", "stopping"):
        return Condition.STARTING_OR_STOPPING
    # libpq has no SQLSTATE for a refused connection.
    return Condition.CONNECTIONS_EXHAUSTED if "too many clients" in problem else Condition.NORMAL


def rejoin() -> dict[str, Any]:
    """Return the state of the automatic rejoin, if it has anything to do."""
    state = snapshot.read(time.monotonic())
    return {"rejoin": asdict(state.rejoin)} if state is not None and state.rejoin.reason else {}


def backup() -> dict[str, Any]:
    """Return the state of the backups, if this node is set up for them."""
    state = local_state()
    return {"backup": asdict(state)} if state else {}


def vitals(service: dict[str, Any], params: dict[str, Any]) -> dict[str, Any]:
    """Return the vitals of a deployed node."""
    if not config.PATH.exists():
        return {}
    node = config.load()
    # The node.json of release 0.2.0 lacks this key, and a deploy reads the vitals before it replaces that file.
    if not node.instance.config_directory and params["postgres"]:
        node = replace(node, instance=Instance.of(params["postgres"]))
    return {"vitals": asdict(inspection.inspect(node, str(service.get("role")), thorough=bool(params.get("drift"))))}


def _of_hung_node(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Return the facts of a node whose disk hangs, or none for any other. A read of that disk might never return."""
    known = inspection.observed()
    # DRBD suspends its writes until a lost peer is fenced, and status must tell how to end that.
    if (
        not params["postgres"]
        or params["drbd"]
        or params["shared_disk"]
        or not (cause := known.ailments.get(Code.DISK_HUNG.code))
    ):
        return {}
    if not any(disk.has_data and disk.stalled_since for disk in disk_probe.published()):
        return {}
    service = postgres.stopped(None, None, exists=True) | {"running": True, "role": "not answering", "problem": cause}
    return {"postgres": service, "addresses": addresses(runner), "crm": dict(STOPPED), "vitals": asdict(known)}


def gather(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Return the facts that the arguments of ``survey.read`` ask for."""
    return _of_hung_node(params, runner) or _read(params, runner)


def _read(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    name = params["name"]
    found: dict[str, Any] = {
        "postgres": postgres.observe_params(params["postgres"]) if params["postgres"] else {},
        "addresses": addresses(runner),
    }
    if params["postgres"]:
        place = params["postgres"]
        found["postgres"]["ground"] = pgdata_layout.inspect(Path(place["data_directory"]), place["owner"])
        found["postgres"]["condition"] = condition(found["postgres"], Path(place["data_directory"])).name
        found["postgres"]["can_lower"] = can_lower()
    found["crm"], cluster, observed = managers.look(params["manager"], name, runner)
    if observed is not None and params["postgres"]:
        found["postgres"]["last_synchronous_standby"] = last_synchronous_standby()
    if params.get("drift"):
        instance = Instance.of(params["postgres"]) if params["postgres"] else None
        cib, fenced = observed.cib if observed else None, bool(params["fence_devices"] or params.get("watchdog"))
        changes = drift.look(runner, params["drift"], name=name, instance=instance, cib=cib, fenced=fenced)
        found["crm"] = {**found["crm"], "drift": changes}
    # PostgreSQL responds on its Unix socket even if it listens on no client address.
    if found["postgres"].get("running") and which("ss"):
        found["unheard"] = unheard(runner, params["postgres"]["port"], found["addresses"])
    if params["unit"]:
        found["postgres"] = unit(params["unit"], runner)
    if params["drbd"]:
        found["disk"] = drbd.read_state(runner, params["drbd"])
    if params["shared_disk"]:
        found["disk"] = SharedDisk(runner, params["shared_disk"]).probe().as_result()
    if "disk" in found:
        place, service = params["postgres"] or {}, found["postgres"]
        found["disk"]["owner"] = owner(place.get("owner") or service.get("user", ""), service.get("group", ""))
    if params["fence_devices"] is not None:
        found["fencing"] = fence_probe.look(runner, params["fence_devices"], name, cluster)
    if params.get("watchdog"):
        properties = cluster.properties if cluster else None
        found["watchdog"] = watchdog.verdict(name, watchdog.read(runner), properties).as_result()
    if JOURNAL.exists():
        found["upgrading"] = True
    return found | rejoin() | backup() | vitals(found["postgres"], params)
