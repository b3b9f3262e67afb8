#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates a lab and reserves its name and subnets."""

from __future__ import annotations

DOCUMENTATION = r"""
module: lab_claim
short_description: Validate a lab and reserve its name and subnets
version_added: 0.1.0
description:
  - Runs on the lab host.
  - Fails before creating anything if the host cannot run the lab, or if its name, addresses or subnets are invalid or
    taken. All problems are reported together.
  - Records the lab in its directory, so that a lab created concurrently cannot take the same subnets.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
  - pgha.lab.lab.named
options:
  release:
    description: Debian release of the servers.
    type: str
    required: true
  networks:
    description: Network name to IPv4 subnet. The order gives the names of the servers' interfaces, C(eth0) first.
    type: dict
    required: true
  servers:
    description: The servers of the lab.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the server, which becomes its host name.
        type: str
        required: true
      addresses:
        description: Network name to address.
        type: dict
        required: true
      bmc_address:
        description: The address of the server's BMC, in the network C(management), or without one in C(public).
        type: str
        required: true
      bmc_port:
        description: The port of the BMC.
        type: int
        default: 623
      bmc_username:
        description: The user name of the BMC.
        type: str
        default: admin
      kind:
        description:
          - A C(container) boots systemd on the host's kernel. A C(machine) has its own kernel, memory and disks, for
            features such as DRBD.
        type: str
        default: container
      memory:
        description: Memory of a machine in MiB.
        type: int
        default: 1024
      disks:
        description: The additional disks of a machine, in device order.
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: The disk's name. It appears as C(/dev/disk/by-id/lab-<name>).
            type: str
            required: true
          megabytes:
            description: The size in MiB. The size of an iSCSI disk is set on the server that exports it.
            type: int
            default: 0
          shared:
            description: Whether all servers with a disk of this name share it.
            type: bool
            default: false
          server:
            description:
              - The machine that exports this disk over iSCSI, in the network C(replication).
              - Empty for a local disk.
            type: str
            default: ""
  drop:
    description: Servers that may be removed from an existing lab. Adding servers is always allowed.
    type: list
    elements: str
    default: []
  space:
    description: Free space in MiB that a new lab needs on the file system of C(/var/lib).
    type: int
    default: 4096
"""

EXAMPLES = r"""
- name: Reserve the lab
  pgha.lab.lab_claim:
    name: demo
    release: bookworm
    networks: {public: 10.78.0.0/24, management: 10.78.2.0/24}
    servers:
      - name: n1
        addresses: {public: 10.78.0.11, management: 10.78.2.11}
        bmc_address: 10.78.2.111
"""

RETURN = r"""
lab:
  description: The lab, including all derived values.
  returned: always
  type: dict
  sample: {name: demo, directory: /var/lib/pgha-lab/demo, bmc_interface: bmc-demo}
runtime:
  description: The container runtime that works on this host.
  returned: always
  type: str
  sample: runc
"""

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.pgha.cluster.plugins.module_utils.common.boundary import run_module
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import run

from ..module_utils import plan
from ..module_utils.gateway import Claims, Host
from ..module_utils.model import Lab, wanted_lab

DISK = {
    "name": {"type": "str", "required": True},
    "megabytes": {"type": "int", "default": 0},
    "shared": {"type": "bool", "default": False},
    "server": {"type": "str", "default": ""},
}
ARGUMENTS = {
    "name": {"type": "str", "required": True},
    "root": {"type": "path", "default": "/var/lib/pgha-lab"},
    "release": {"type": "str", "required": True},
    "networks": {"type": "dict", "required": True},
    "servers": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "addresses": {"type": "dict", "required": True},
            "bmc_address": {"type": "str", "required": True},
            "bmc_port": {"type": "int", "default": 623},
            "bmc_username": {"type": "str", "default": "admin"},
            "kind": {"type": "str", "default": "container"},
            "memory": {"type": "int", "default": 1024},
            "disks": {"type": "list", "elements": "dict", "default": [], "options": DISK},
        },
    },
    "drop": {"type": "list", "elements": "str", "default": []},
    "space": {"type": "int", "default": 4096},
}


FIX = "fix this and run it again"
MOVE = "choose other subnets: pass -e lab_prefix=172.28 to this and every other playbook, or make demo PREFIX=172.28"


def refuse(lab: str, problems: list[str], advice: str = FIX) -> None:
    """Raise when there are problems."""
    if problems:
        raise PghaError(
            f"The lab {lab} cannot be created: " + "; ".join(problems) + ".",
            next_step=f"nothing was changed; {advice}",
        )


def host_problems(host: Host, lab: Lab, recorded: Lab | None, space: int) -> list[str]:
    """Return why this host cannot run the lab."""
    if not host.is_root():
        return ["only root can create containers with their own networks: run this as root"]
    problems = []
    if not host.has_namespaces():
        problems.append("this host allows no network namespaces, which podman needs")
    if any(server.is_machine for server in lab.servers) and not host.has_tap_devices():
        problems.append("this host has no /dev/net/tun, which servers with their own kernel need")
    free = host.free_mebibytes("/var/lib/containers")
    if recorded is None and free < space:
        problems.append(f"{free} MiB are free in /var/lib/containers, a lab needs {space} MiB")
    return problems


def claim(module: AnsibleModule, host: Host) -> dict[str, Any]:
    """Validate the lab and record its claim."""
    options = module.params
    claims = Claims(Path(options["root"]))
    directory = f"{options['root']}/{options['name']}"
    lab = wanted_lab(options["name"], directory, options["release"], options["networks"], options["servers"])
    refuse(lab.name, plan.lab_problems(lab))
    recorded = claims.read(lab.name)
    refuse(lab.name, host_problems(host, lab, recorded, options["space"]))
    if module.check_mode:
        changed = _claim(claims, host, lab, options["drop"], write=False)
    else:
        with claims.lock():
            changed = _claim(claims, host, lab, options["drop"], write=True)
    return {"changed": changed, "lab": lab.as_result(), "runtime": host.runtime()}


def _claim(claims: Claims, host: Host, lab: Lab, drop: Sequence[str], *, write: bool) -> bool:
    recorded = claims.read(lab.name)
    if recorded is not None:
        different = plan.differences(recorded, lab, drop)
        if different:
            raise PghaError(
                f"The lab {lab.name} exists with other settings: {'; '.join(different)}.",
                next_step=f"remove it first (lab_state=absent, lab_name={lab.name}), which deletes its servers' data",
            )
        if recorded.servers == lab.servers:
            return False
        if write:
            claims.write(lab)
        return True
    others = [other for other in claims.all() if other.name != lab.name]
    refuse(lab.name, plan.collisions(lab, others, host.routes(), host.podman_networks()), MOVE)
    if write:
        claims.write(lab)
    return True


def main() -> None:
    """Run the module."""
    run_module(ARGUMENTS, lambda module: claim(module, Host(run)))


if __name__ == "__main__":
    main()
