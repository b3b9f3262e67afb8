#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disable the logical subscriptions of a node that is promoted with a loss of commits."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _subscriptions
short_description: Disable the logical subscriptions of a node that is promoted with a loss of commits
description:
  - A standby cannot change its catalog, so a detached process waits for the promotion. It survives a lost connection.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  state:
    description: V(watched) starts that process. V(disabled) disables them on the primary, and reports them.
    type: str
    required: true
    choices: [watched, disabled]
  port:
    description: The port of PostgreSQL.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Disable the subscriptions as soon as the node is promoted
  pgha.cluster._subscriptions:
    state: watched
    port: 5432
"""

RETURN = r"""
lines:
  description: The subscriptions, and how to resynchronise them.
  returned: success
  type: list
  elements: str
"""

import uuid
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.postgres.contents import subscriptions
from ..module_utils.postgres.gateway import SUPERUSER
from ..module_utils.runtime import detached

WATCH_SECONDS = 900.0
"""After a failover that has failed, a much later promotion is not this one."""


def work(state: str, login: dict[str, Any], job: Path, *, check: bool) -> dict[str, Any]:
    """Start the process, or disable the subscriptions."""

    def watch() -> dict[str, Any]:
        return {"lines": subscriptions.disable_when_promoted(login, WATCH_SECONDS)}

    lines: list[str] = []
    if state == "watched" and not check:
        # With a key of its own, the result of an earlier failover does not count.
        detached.follow(job, str(uuid.uuid4()), watch, 0)
    elif not check:
        lines = subscriptions.disable_when_promoted(login, subscriptions.SECONDS)
    return {"changed": bool(lines), "lines": lines}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "required": True, "choices": ["watched", "disabled"]},
            "port": {"type": "int", "required": True},
        },
        supports_check_mode=True,
    )
    login = {"host": "/var/run/postgresql", "port": module.params["port"], "user": SUPERUSER, "owner": SUPERUSER}
    job = Path("/run/pgha-subscriptions")
    finish(module, lambda: work(module.params["state"], login, job, check=module.check_mode))


if __name__ == "__main__":
    main()
