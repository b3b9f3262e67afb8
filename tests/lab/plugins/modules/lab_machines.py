#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, repairs or removes the servers and BMCs of a lab."""

from __future__ import annotations

DOCUMENTATION = r"""
module: lab_machines
short_description: Create or remove the servers of a lab
version_added: 0.1.0
description:
  - Runs on the lab host, after M(pgha.lab.lab_claim) and once the image, networks and files exist.
  - With O(state=present) every server exists, is powered on, connected and not frozen, and its BMC runs. Existing
    servers are not recreated.
  - With O(state=absent) the containers, BMCs and BMC addresses are removed, even those of a partial lab.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
  - pgha.lab.lab.named
options:
  state:
    description: Whether the servers exist.
    type: str
    choices: [present, absent]
    default: present
  only:
    description:
      - With O(state=absent), the servers to remove from the lab. Unknown names are ignored.
      - An empty list removes all of them.
    type: list
    elements: str
    default: []
  image:
    description: The image for new servers.
    type: str
  guest:
    description: The volume that new machines boot from. A lab without machines needs none.
    type: str
    default: ""
  runtime:
    description: The container runtime of new servers.
    type: str
    default: crun
  shares:
    description:
      - The CPU weight of each new server, from 2 to 262144.
      - A session on the host, such as one Ansible worker, has 1024.
    type: int
    default: 8192
"""

EXAMPLES = r"""
- name: Create and start the servers
  pgha.lab.lab_machines:
    name: demo
    image: localhost/pgha-lab:bookworm-0123456789ab

- name: Remove them
  pgha.lab.lab_machines:
    name: demo
    state: absent
"""

RETURN = r"""
steps:
  description: What was done, or in check mode would be done.
  returned: always
  type: list
  elements: str
  sample: [create n1, power on n1]
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.pgha.cluster.plugins.module_utils.common.boundary import run_module
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Runner, run

from ..module_utils.gateway import Claims, LabGateway
from ..module_utils.model import Lab
from ..module_utils.plan import Observed, ServerTemplate, Step, absent_plan, drop_plan, present_plan


def steps_for(options: dict[str, Any], lab: Lab, observed: Observed) -> list[Step]:
    """Return the plan."""
    if options["state"] == "absent":
        return drop_plan(lab, observed, options["only"]) if options["only"] else absent_plan(lab, observed)
    return present_plan(
        lab, observed, ServerTemplate(options["image"], options["runtime"], options["shares"], options["guest"])
    )


def ensure(module: AnsibleModule, runner: Runner) -> dict[str, Any]:
    """Read, plan, apply, read again."""
    options = module.params
    lab = Claims(Path(options["root"])).read(options["name"])
    if lab is None:
        if options["state"] == "present" and module.check_mode:
            return {"changed": True, "steps": ["create every server of the lab"], "diff": {"before": "", "after": ""}}
        if options["state"] == "present":
            raise PghaError(f"The lab {options['name']} is not reserved.", next_step="run lab_claim first")
        lab = Lab(options["name"], f"{options['root']}/{options['name']}", "", (), ())
    gateway = LabGateway(lab, runner)
    observed = gateway.observe()
    steps = steps_for(options, lab, observed)
    if not module.check_mode:
        gateway.store_ids(observed)
        gateway.apply_all(steps)
        remaining = steps_for(options, lab, gateway.observe())
        if remaining:
            raise PghaError(
                f"The lab {lab.name} is incomplete. Steps remaining: " + ", ".join(s.title for s in remaining) + ".",
                next_step=f"read {lab.directory}/<server>/power.log and bmc/log",
            )
    titles = [step.title for step in steps]
    return {
        "changed": bool(steps),
        "steps": titles,
        "diff": {"before": "".join(f"{title}: to do\n" for title in titles), "after": ""},
    }


def main() -> None:
    """Run the module."""
    arguments = {
        "name": {"type": "str", "required": True},
        "root": {"type": "path", "default": "/var/lib/pgha-lab"},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        "only": {"type": "list", "elements": "str", "default": []},
        "image": {"type": "str"},
        "guest": {"type": "str", "default": ""},
        "runtime": {"type": "str", "default": "crun"},
        "shares": {"type": "int", "default": 8192},
    }
    required = [("state", "present", ["image"])]
    run_module(arguments, lambda module: ensure(module, run), required_if=required)


if __name__ == "__main__":
    main()
