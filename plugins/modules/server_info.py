# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: server_info
short_description: Gather all facts about a database node in one run
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Combines M(pgha.cluster.postgres_info), M(pgha.cluster.crm_info), M(pgha.cluster.agent_info),
    M(pgha.cluster.drbd_info), M(pgha.cluster.shared_disk_info) and M(pgha.cluster.fence_check), because starting a
    module takes longer than any of their queries.
  - Software that is not installed or not running is reported as such, and is not a failure.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  name:
    description: The name of this node in the cluster.
    type: str
    required: true
  manager:
    description: The cluster manager; V(agent) is pgha-agent.
    type: str
    choices: [pacemaker, agent, patroni]
    required: true
  postgres:
    description: The location of PostgreSQL, with the options of M(pgha.cluster.postgres_info).
    type: dict
    suboptions:
      data_directory:
        description: The data directory.
        type: path
        required: true
      bin_directory:
        description: The directory of PostgreSQL's binaries.
        type: path
        required: true
      socket_directory:
        description: Directory of its socket.
        type: path
        default: /var/run/postgresql
      port:
        description: Its port.
        type: int
        default: 5432
      owner:
        description: The operating system user to connect as; empty for the user that runs the module.
        type: str
        default: ""
  unit:
    description: A systemd unit that runs in place of PostgreSQL, with a file system that moves with it.
    type: dict
    suboptions:
      unit:
        description: Its name, without the suffix C(.service).
        type: str
        required: true
      directory:
        description: Where the file system is mounted when it runs.
        type: path
        required: true
  drbd:
    description: Name of a DRBD resource.
    type: str
  shared_disk:
    description: A device that another node also accesses.
    type: path
  fence_devices:
    description: The fence devices of all nodes, as for M(pgha.cluster.fence_check). The other nodes' are queried.
    type: list
    elements: dict
  watchdog:
    description: Also judge this node's watchdog fencing.
    type: bool
    default: false
    version_added: 0.2.0
  drift:
    description: Also look for changes to what the safety rules depend on.
    type: dict
    version_added: 0.2.0
    suboptions:
      stack:
        description: The stack.
        type: str
        required: true
      mode:
        description: The replication mode.
        type: str
        default: sync
      vips:
        description: The kinds of VIP that the cluster must have, such as V(write). By default those in the CIB.
        type: list
        elements: str
        version_added: 0.3.0
      record:
        description: The file of M(pgha.cluster.deploy_record).
        type: path
        required: true
      config_directory:
        description: The directory of C(postgresql.conf).
        type: path
"""

EXAMPLES = r"""
- name: Gather facts about PostgreSQL and the cluster
  pgha.cluster.server_info:
    name: n1
    manager: pacemaker
    postgres:
      data_directory: /var/lib/postgresql/15/main
      bin_directory: /usr/lib/postgresql/15/bin
      owner: postgres
  register: found

- name: Show the node's role
  ansible.builtin.debug:
    var: found.server.postgres.role
"""

RETURN = r"""
server:
  description:
    - C(crm) is the result of M(pgha.cluster.crm_info) or M(pgha.cluster.agent_info). With O(drift), its C(drift)
      lists each change as C(problem) and C(step).
    - C(addresses) lists the IP addresses of this node, except for loopback.
    - C(postgres) is the result of M(pgha.cluster.postgres_info). Its C(ground) describes the C(data_directory), with
      C(shared) if other users have files in its parent, C(mounted) if it is a mount point, and its siblings in
      C(beside).
    - With O(unit), C(postgres) holds C(unit), C(running), systemd's C(state), the unit's C(user) and C(group), and
      C(role). The role is V(primary) if it runs with its file system mounted, V(outside the cluster) if it runs
      without, V(stopped), or V(none) if it is not installed.
    - C(disk), if requested, is the result of M(pgha.cluster.drbd_info) or M(pgha.cluster.shared_disk_info). Its
      C(owner) holds the service's C(user) and C(group), and the IDs of all C(users) and C(groups) by name.
    - C(unheard) lists the addresses on which the running PostgreSQL does not listen.
    - C(watchdog), if requested, is a C(verdict) with C(reasons).
    - C(rejoin), if an automatic rejoin is due, has its C(state) and the C(reason).
    - C(backup), with C(pgha_backup), is this node's view of the repository.
    - C(vitals), on a deployed node, has known damage and the state of WAL replay. With O(drift) also the expiry of
      certificates, the state of the proxies, and files that postgres cannot access.
    - C(upgrading) is present while a major upgrade is not complete.
    - C(fencing), if requested, is the result of M(pgha.cluster.fence_check).
  returned: success
  type: dict
"""

import grp
import json
import os
import pwd
import time
from dataclasses import asdict, replace
from pathlib import Path
from shutil import which
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.common.runner import Runner, run
from ..module_utils.common.system.systemd import show
from ..module_utils.fencing import watchdog
from ..module_utils.node import config
from ..module_utils.node.monitoring.backup_watch import local_state
from ..module_utils.node.state import snapshot
from ..module_utils.node.state.inspection import inspect
from ..module_utils.ocf.operator import last_synchronous_standby
from ..module_utils.postgres import info as postgres
from ..module_utils.postgres.rebuild import pgdata_layout
from ..module_utils.stacks import drift, fence_probe, managers
from ..module_utils.stacks.systemd_service import PROPERTIES, service_of
from ..module_utils.storage.drbd import state as drbd
from ..module_utils.storage.shared_disk.gateway import SharedDisk
from ..module_utils.upgrade.places import JOURNAL


def addresses(runner: Runner) -> list[str]:
    """Return the IP addresses of this node, except for loopback.

    A new node may lack ``ip``, because this runs before the deploy installs it.
    """
    if which("ip") is None:
        return []
    argv = ["ip", "-json", "address", "show"]
    result = runner(argv, timeout=10)
    if result.rc != 0:
        raise PghaError("The addresses of this node cannot be read.", ran=argv, said=result.stderr or result.stdout)
    links = json.loads(result.stdout or "[]")
    return [entry["local"] for link in links for entry in link.get("addr_info", []) if entry.get("scope") != "host"]


def unheard(runner: Runner, port: int, own: list[str]) -> list[str]:
    """Return those of a node's addresses on which nothing listens on a port."""
    argv = ["ss", "--no-header", "--listening", "--tcp", "--numeric", f"sport = :{port}"]
    result = runner(argv, timeout=10)
    if result.rc != 0:
        raise PghaError("The sockets of this node cannot be read.", ran=argv, said=result.stderr or result.stdout)
    # Local address and port are the fourth column; an IPv6 one is in brackets, and may name its interface.
    ends = [line.split()[3].rpartition(":")[0].partition("%")[0].strip("[]") for line in result.stdout.splitlines()]
    return [address for address in own if not {address, "*", "::" if ":" in address else "0.0.0.0"} & set(ends)]


def unit(given: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Return the facts of a systemd unit and its mount point."""
    shown = show(runner, f"{given['unit']}.service", PROPERTIES)
    return service_of(given["unit"], shown, mounted=os.path.ismount(given["directory"]))


def owner(user: str, group: str) -> dict[str, Any]:
    """Return the service's user and group with all IDs of this node; empty for a service that runs as root."""
    users = {entry.pw_name: entry.pw_uid for entry in pwd.getpwall()}
    groups = {entry.gr_name: entry.gr_gid for entry in grp.getgrall()}
    return {"user": user, "group": group or user, "users": users, "groups": groups} if user else {}


def rejoin() -> dict[str, Any]:
    """Return the state of the automatic rejoin, if it has anything to do."""
    state = snapshot.read(time.monotonic())
    return {"rejoin": asdict(state.rejoin)} if state is not None and state.rejoin.reason else {}


def backup() -> dict[str, Any]:
    """Return the state of the backups, if this node is set up for them."""
    state = local_state()
    return {"backup": asdict(state)} if state else {}


def vitals(service: dict[str, Any], expected: dict[str, Any] | None) -> dict[str, Any]:
    """Return the vitals of a deployed node."""
    if not config.PATH.exists():
        return {}
    node = config.load()
    # 0.2.0 has not written it.
    node = replace(node, config_directory=node.config_directory or (expected or {}).get("config_directory") or "")
    return {"vitals": asdict(inspect(node, str(service.get("role")), thorough=bool(expected)))}


def work(params: dict[str, Any], runner: Runner) -> dict[str, Any]:
    """Read."""
    name = params["name"]
    found: dict[str, Any] = {
        "postgres": postgres.observe_params(params["postgres"]) if params["postgres"] else {},
        "addresses": addresses(runner),
    }
    if params["postgres"]:
        place = params["postgres"]
        found["postgres"]["ground"] = pgdata_layout.inspect(Path(place["data_directory"]), place["owner"])
    found["crm"], cluster, observed = managers.look(params["manager"], name, runner)
    if observed is not None and params["postgres"]:
        found["postgres"]["last_synchronous_standby"] = last_synchronous_standby()
    if params.get("drift"):
        data = Path(params["postgres"]["data_directory"]) if params["postgres"] else None
        cib, fenced = observed.cib if observed else None, bool(params["fence_devices"] or params.get("watchdog"))
        changes = drift.look(runner, params["drift"], name=name, data_directory=data, cib=cib, fenced=fenced)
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
    return {"changed": False, "server": found | rejoin() | backup() | vitals(found["postgres"], params.get("drift"))}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "manager": {"type": "str", "choices": ["pacemaker", "agent", "patroni"], "required": True},
            "postgres": {"type": "dict", "options": postgres.ARGUMENTS},
            "unit": {
                "type": "dict",
                "options": {
                    "unit": {"type": "str", "required": True},
                    "directory": {"type": "path", "required": True},
                },
            },
            "drbd": {"type": "str"},
            "shared_disk": {"type": "path"},
            "fence_devices": {"type": "list", "elements": "dict"},
            "watchdog": {"type": "bool", "default": False},
            "drift": {"type": "dict", "options": drift.OPTIONS},
        },
        supports_check_mode=True,
        mutually_exclusive=[["postgres", "unit"], ["drbd", "shared_disk"]],
    )
    finish(module, lambda: work(module.params, run))


if __name__ == "__main__":
    main()
