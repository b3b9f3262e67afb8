#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: pgsql_agent_check
short_description: Check the resource agent ocf:heartbeat:pgsql for the hooks that this collection relies on
version_added: 0.2.0
description:
  - Reads the installed resource agent, and warns about each missing hook and the protection that depends on it.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  path:
    description: The resource agent. In check mode it need not be installed yet.
    type: path
    default: /usr/lib/ocf/resource.d/heartbeat/pgsql
  required:
    description: Fail instead of warning.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Refuse a resource agent that lacks a hook
  pgha.cluster.pgsql_agent_check:
    required: true
"""

RETURN = r"""
missing:
  description: One message for each missing hook.
  returned: success
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.boundary import run_module
from ..module_utils.common.errors import PghaError
from ..module_utils.pacemaker.agent_hooks import AGENT, problems


def work(module: AnsibleModule) -> dict[str, Any]:
    """Warn about missing hooks, or fail."""
    path = Path(module.params["path"])
    found = [] if module.check_mode and not path.exists() else problems(path)
    if found and module.params["required"]:
        raise PghaError(
            f"This version of resource-agents is not supported: {'; '.join(found)}.",
            next_step="install another version of the package resource-agents, or a newer release of pgha.cluster",
        )
    return {"changed": False, "missing": found, "warnings": found}


def main() -> None:
    """Entry point."""
    arguments = {"path": {"type": "path", "default": str(AGENT)}, "required": {"type": "bool", "default": False}}
    run_module(arguments, work)


if __name__ == "__main__":
    main()
