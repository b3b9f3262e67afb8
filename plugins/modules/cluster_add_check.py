#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a server may be added to a running cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_add_check
short_description: Judges whether a server may be added to a running cluster
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Fails unless the cluster has one primary and quorum, all its servers are members in service, and the server answers,
    has a fence device where the others have one, and holds no data but this cluster's.
  - A server that is a member and follows already is no failure.
  - Changes nothing.
extends_documentation_fragment:
  - pgha.cluster.discovered
  - pgha.cluster.discovered.membership
options:
  target:
    description: The server to be added.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Judge whether n3 may be added
  pgha.cluster.cluster_add_check:
    target: n3
    servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], 'pacemaker') }}"
    vote: v1
    fenced: [n1, n2, n3]
"""

RETURN = r"""
needed:
  description: False for a server that is a member and follows already.
  returned: success
  type: bool
lines:
  description: What will happen, for a person.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.errors import PghaError
from ..module_utils.operations.membership import ARGUMENTS, Situation, add_verdict, joined


def decide(params: dict[str, Any]) -> dict[str, Any]:
    """Return the result, of checked arguments."""
    now = Situation.of(params["servers"], params)
    target = params["target"]
    verdict = add_verdict(now, target)
    if verdict.blocks:
        raise PghaError(
            f"Nothing was changed: {target or 'no server'} is not added. " + " ".join(verdict.objections),
            expected="one primary, every other server a member in service, and a server that answers, to be added",
            next_step="run the status playbook, which says what is wrong and what to do; then name the server with "
            "-e pgha_target=<server>",
        )
    needs = not joined(now, target)
    doing = [f"{target} becomes a member and a standby."] if needs else []
    return {
        "changed": False,
        "needed": needs,
        "lines": [*(reason.message for reason in verdict.reasons), *doing],
    }


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    finish(module, lambda: decide(module.params))


if __name__ == "__main__":
    main()
