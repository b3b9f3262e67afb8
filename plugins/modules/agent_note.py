#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Records attributes of the cluster's nodes in a local file."""

from __future__ import annotations

DOCUMENTATION = r"""
module: agent_note
short_description: Record attributes of a cluster node on this node
version_added: 0.1.0
description:
  - A cluster with C(pgha-agent) has no CIB in which to keep the values that a fencing check needs while a node is down.
    This module keeps them in a file on each node.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  name:
    description: The node that the attributes describe.
    type: str
    required: true
  attributes:
    description: The attributes to set. An empty value removes one, and those that are not named are kept.
    type: dict
    required: true
  path:
    description: The file that holds the attributes.
    type: path
    default: /etc/pgha/servers.json
seealso:
  - module: pgha.cluster.agent_info
"""

EXAMPLES = r"""
- name: Record the hardware identity of n2
  pgha.cluster.agent_note:
    name: n2
    attributes:
      pgha-hardware: 4c4c4544-0042-3510-8052-b4c04f384e32
"""

RETURN = r"""
servers:
  description: The attributes of each node after the change, also in check mode.
  returned: success
  type: dict
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.agent.control import gateway
from ..module_utils.common.boundary import run_module


def _lines(notes: dict[str, dict[str, str]]) -> str:
    return "".join(
        f"{name}: {key}={value}\n" for name, one in sorted(notes.items()) for key, value in sorted(one.items())
    )


def _note(module: AnsibleModule) -> dict[str, Any]:
    path, name = Path(module.params["path"]), module.params["name"]
    before = gateway.notes(path)
    given = {str(key): str(value or "") for key, value in module.params["attributes"].items()}
    own = {key: value for key, value in {**before.get(name, {}), **given}.items() if value}
    after = {**{one: noted for one, noted in before.items() if one != name}, **({name: own} if own else {})}
    if after != before and not module.check_mode:
        gateway.write_notes(after, path)
    return {
        "changed": after != before,
        "servers": after,
        "diff": {"before": _lines(before), "after": _lines(after)},
    }


def main() -> None:
    """Entry point."""
    arguments = {
        "name": {"type": "str", "required": True},
        "attributes": {"type": "dict", "required": True},
        "path": {"type": "path", "default": "/etc/pgha/servers.json"},
    }
    run_module(arguments, _note)


if __name__ == "__main__":
    main()
