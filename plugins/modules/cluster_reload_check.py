#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether changed settings may be loaded, and which wait for a restart."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_reload_check
short_description: Judges whether changed settings may be loaded into a running cluster
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Fails unless every database server answers, holds data, and the cluster manager runs, and for settings with which
    PostgreSQL would not start as a standby.
  - Says which settings wait for a restart. Right after a reload those are the ones that it could not put in force.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
options:
  command:
    description: How a playbook is called, up to its name, for the next command.
    type: str
    default: ansible-playbook playbooks/
"""

EXAMPLES = r"""
- name: Judge whether changed settings may be loaded
  pgha.cluster.cluster_reload_check:
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
"""

RETURN = r"""
waiting:
  description: By setting, the servers on which its new value waits for a restart.
  returned: success
  type: dict
  sample: {"max_connections": ["n1", "n2"]}
lines:
  description: What a reload does on each server, for a person.
  returned: success
  type: list
  elements: str
waiting_lines:
  description: What waits for a restart, and the next command, for a person.
  returned: success
  type: list
  elements: str
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.operations.deploy_settings import refuse_lowered, refuse_too_few
from ..module_utils.operations.reload import reload_verdict, waiting


def _waiting_lines(settings: Mapping[str, Sequence[str]], command: str) -> list[str]:
    if not settings:
        return ["No setting waits for a restart: all of them are in force."]
    return [
        *(f"{name} waits for a restart on {', '.join(servers)}" for name, servers in settings.items()),
        f"next: {command}rolling_restart.yml",
    ]


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result, of checked arguments."""
    found = params["servers"]
    verdict = reload_verdict(found)
    if verdict.blocks:
        raise PghaError(
            "The reload is refused: " + " ".join(verdict.objections),
            expected="a running cluster whose servers all answer",
            next_step="run the status playbook, which says what is wrong and what to do; deploy.yml makes a cluster "
            "and add_standby.yml adds a server to one",
        )
    refuse_lowered(found, {str(one["name"]) for one in found})
    refuse_too_few(found, {str(one["name"]) for one in found})
    settings = waiting(found)
    return {
        "changed": False,
        "waiting": settings,
        "lines": [reason.message for reason in verdict.reasons],
        "waiting_lines": _waiting_lines(settings, params["command"]),
    }


ARGUMENTS: dict[str, Any] = {
    "servers": {"type": "list", "elements": "dict", "required": True},
    "command": {"type": "str", "default": "ansible-playbook playbooks/"},
}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    finish(module, lambda: decide(module.params))


if __name__ == "__main__":
    main()
