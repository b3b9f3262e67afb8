#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is true of a cluster now."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_status
short_description: Joins what each server said to what is true of the cluster
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Runs on the controller. Says who is primary, where the addresses are, how far the standby is, whether a server could
    be lost now, whether fencing is proven, what is wrong, and what to do.
  - Changes nothing, but for writing the report to O(path).
extends_documentation_fragment:
  - pgha.cluster.attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  idempotent:
    support: full
options:
  servers:
    description: What the filter P(pgha.cluster.observed#filter) returned.
    type: list
    elements: dict
    required: true
  expected:
    description:
      - The keys C(cluster), C(stack), C(mode), C(virtual) (kind to address), C(vote) (name or empty), C(fenced) (names
        of the servers that have a device), C(accept_split_brain) and C(command) (the call of ansible-playbook up to the
        playbook).
    type: dict
    required: true
  path:
    description: A file that gets the report as JSON. Empty for none.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Join
  pgha.cluster.cluster_status:
    servers: "{{ hostvars | pgha.cluster.observed(groups['pgha_database'], 'pacemaker') }}"
    expected: "{{ pgha_expected }}"
  register: status
"""

RETURN = r"""
report:
  description:
    - C(state) is C(ok), C(degraded) (writes are taken), C(waiting) (writes wait for a standby), C(down) (nobody who
      answers takes writes), C(unknown) (nobody answers) or C(dangerous) (two take writes).
    - C(primary) is a name or null, C(redundant) tells whether a server could be lost now. C(problems), C(next) (what to
      do) and C(failures) (what the cluster remembers) are texts.
    - C(warnings) are texts about settings and replication slots. They do not change C(state).
    - C(restart_pending) has, by server, what waits for a restart, which is settings and an update of PostgreSQL.
  returned: success
  type: dict
lines:
  description: The same for a person.
  returned: success
  type: list
  elements: str
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.inventory.parsing import same
from ..module_utils.model.cluster import Expected, Seen
from ..module_utils.status.report import status
from ..module_utils.status.text import lines


def _seen(raw: dict[str, Any]) -> Seen:
    return Seen(
        name=raw["name"],
        reached=bool(raw["reached"]),
        postgres=raw["postgres"],
        crm=raw["crm"],
        fencing=raw["fencing"],
        addresses=tuple(raw["addresses"]),
        disk=raw.get("disk") or {},
        unheard=tuple(raw.get("unheard") or ()),
    )


def _expected(raw: dict[str, Any]) -> Expected:
    return Expected(
        cluster=raw["cluster"],
        stack=raw["stack"],
        mode=raw["mode"],
        virtual={kind: same(one) for kind, one in raw["virtual"].items()},
        vote=raw["vote"] or "",
        fenced=frozenset(raw["fenced"]),
        accept_split_brain=bool(raw["accept_split_brain"]),
        command=raw["command"],
    )


def to_try(report: Mapping[str, Any], servers: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """Return the playbooks that can do something now, with their options."""
    yield from ("status.yml", "fence_check.yml")
    whole = report["state"] == "ok"
    if whole:
        yield "switchover.yml"
    if report["restart_pending"]:
        yield "rolling_restart.yml"
    elif whole and not any((one.get("postgres") or {}).get("unit") for one in servers):
        yield "rolling_restart.yml -e pgha_restart=updates  # PostgreSQL's security updates: nothing else installs them"


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result, of checked arguments."""
    expected = _expected(params["expected"])
    report = status([_seen(one) for one in params["servers"]], expected)
    if params["path"]:
        Path(params["path"]).write_text(json.dumps(report, indent=2) + "\n", encoding="utf-8")
    commands = [f"{expected.command}{one}" for one in to_try(report, params["servers"])]
    return {"changed": False, "report": report, "lines": lines(report, commands)}


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "expected": {"type": "dict", "required": True},
    "path": {"type": "str", "default": ""},
}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    finish(module, lambda: decide(module.params))


if __name__ == "__main__":
    main()
