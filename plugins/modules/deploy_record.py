#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deploy has left on a server."""

from __future__ import annotations

DOCUMENTATION = r"""
module: deploy_record
short_description: Records what a deploy has left on a server, and tells whether it is still so
version_added: 0.1.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - A server that is as the last complete deploy left it needs nothing from one that is asked for the same. To find that
    out takes seconds, where the roles look at each thing for a minute.
  - Sees files with their owners and modes, enabled services that run, the configuration of pacemaker, and the rights of
    the roles in PostgreSQL whose names begin with C(pgha). Anything that differs is a reason to look at everything, and
    so is a record that is a week old.
  - What was asked for is told by the action plugin of the same name, which reads the variables of the server that this
    collection's roles take, and the collection itself.
extends_documentation_fragment:
  - pgha.cluster.attributes
options:
  state:
    description: V(recorded) writes the record where anything differs; V(compared) changes nothing.
    type: str
    choices: [compared, recorded]
    required: true
  asked:
    description: A digest of what is asked for. The action plugin fills it in.
    type: str
    default: ""
  path:
    description: The record.
    type: path
    default: /var/lib/pgha-deploy.json
  trees:
    description: Files and directories that a deploy places, or that say what is installed. One may be missing.
    type: list
    elements: path
    default:
      - /etc
      - /usr/local
      - /usr/bin/pgha-agent
      - /usr/lib/pgha
      - /usr/lib/ocf/resource.d
      - /usr/sbin/crm_attribute
      - /var/lib/dpkg/diversions
      - /var/lib/dpkg/status
      - /var/lib/dpkg/updates
      - /var/lib/postgresql/.pgpass
      - /proc/sys/vm/dirty_background_bytes
      - /proc/sys/vm/dirty_bytes
      - /proc/sys/vm/swappiness
  port:
    description: The port of PostgreSQL.
    type: int
    default: 5432
"""

EXAMPLES = r"""
- name: See whether the servers are as the last deploy left them
  pgha.cluster.deploy_record:
    state: compared
  register: since_then

- name: Say what is not
  ansible.builtin.debug:
    var: since_then.differences
"""

RETURN = r"""
differences:
  description: Why a deploy has to look at everything; empty where it would change nothing.
  returned: success
  type: list
  elements: str
  sample: ["not as the last deploy left it: /etc/hosts"]
"""

import json
import os
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import finish
from ..module_utils.common.deploy_record import differences, traces
from ..module_utils.common.runner import Runner, run
from ..module_utils.postgres import session


def _read(path: Path) -> dict[str, Any]:
    """Return the record; one that a power cut has left without its content is none."""
    try:
        found = json.loads(path.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        return {}
    return found if isinstance(found, dict) else {}


def work(params: dict[str, Any], runner: Runner, *, check: bool) -> dict[str, Any]:
    """Compare, and write."""
    path = Path(params["path"])
    seen = traces(runner, params["trees"], params["port"], session.options(session.pinned(superuser=True)))
    now = {"asked": params["asked"], "at": time.time(), "traces": seen}
    found = differences(_read(path), now)
    if params["state"] == "recorded" and found and not check:
        draft = path.with_name(f"{path.name}.new")
        # Digests of what only root may read.
        with os.fdopen(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8") as file:
            json.dump(now, file)
        draft.replace(path)
    return {"changed": False, "differences": found}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["compared", "recorded"], "required": True},
            "asked": {"type": "str", "default": ""},
            "path": {"type": "path", "default": "/var/lib/pgha-deploy.json"},
            "trees": {"type": "list", "elements": "path", "default": TREES},
            "port": {"type": "int", "default": 5432},
        },
        supports_check_mode=True,
    )
    finish(module, lambda: work(module.params, run, check=module.check_mode))


TREES = [
    "/etc",
    "/usr/local",
    "/usr/bin/pgha-agent",
    "/usr/lib/pgha",
    "/usr/lib/ocf/resource.d",
    "/usr/sbin/crm_attribute",
    "/var/lib/dpkg/diversions",
    "/var/lib/dpkg/status",
    "/var/lib/dpkg/updates",
    "/var/lib/postgresql/.pgpass",
    "/proc/sys/vm/dirty_background_bytes",
    "/proc/sys/vm/dirty_bytes",
    "/proc/sys/vm/swappiness",
]

if __name__ == "__main__":
    main()
