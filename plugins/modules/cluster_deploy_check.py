#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a deploy has anything to do."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_deploy_check
short_description: Decides whether a deploy has to look at everything
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - A deploy has nothing to do where the cluster knows the data of every server, one of them is primary, and all are as
    the last complete deploy left them. Anything else, or unknown, is a reason to look at everything.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
options:
  actions:
    description: What each server's data directory needs, as M(pgha.cluster.cluster_data_plan) says.
    type: dict
    required: true
  since:
    description: For each server, the vote host too, what has changed by M(pgha.cluster.deploy_record).
    type: dict
    required: true
  thorough:
    description: Look at everything in any case.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Decide whether there is anything to do
  pgha.cluster.cluster_deploy_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
    actions: {n1: keep, n2: keep}
    since: {n1: [], n2: ["not as the last deploy left it: /etc/hosts"], v1: []}
  register: due
"""

RETURN = r"""
due:
  description: Whether it has to look at everything.
  returned: success
  type: bool
lines:
  description: Why, for a person.
  returned: success
  type: list
  elements: str
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.operations.deploy import Action
from ..module_utils.stacks.disk_replication import part

NOTHING = (
    "Nothing to do: neither what is asked for nor the servers have changed since the last deploy. To have everything "
    "looked at all the same: -e pgha_thorough=true"
)


def reasons(
    servers: Sequence[Mapping[str, Any]], actions: Mapping[str, str], since: Mapping[str, Sequence[str] | None]
) -> Iterator[str]:
    """Yield why everything has to be looked at."""
    if any(actions.get(one["name"]) != Action.KEEP.value for one in servers):
        yield "not every server has its data yet"
    elif [(one.get("postgres") or {}).get("role") for one in servers].count("primary") != 1:
        # It waits for one, or says why there is none.
        yield "no server is primary, or more than one"
    for one in servers:
        if part(one.get("disk") or {}).get("connection") == "StandAlone":
            yield f"{one['name']}: its disk has ended the connection to the other one"
    for name, found in since.items():
        yield from (f"{name}: {one}" for one in (["has not said what it is like"] if found is None else found))


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result, of checked arguments."""
    found = list(reasons(params["servers"], params["actions"], params["since"]))
    due = bool(found) or params["thorough"]
    return {"changed": False, "due": due, "lines": found if due else [NOTHING]}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "actions": {"type": "dict", "required": True},
    "since": {"type": "dict", "required": True},
    "thorough": {"type": "bool", "default": False},
}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    finish(module, lambda: decide(module.params))


if __name__ == "__main__":
    main()
