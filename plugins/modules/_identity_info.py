#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read which cluster a host belongs to, and its secrets."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _identity_info
short_description: Read which cluster a host belongs to, and its secrets
description:
  - It returns secrets, and so refuses to run without C(no_log).
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  node:
    description: Whether the host is a database node.
    type: bool
    required: true
  password_file:
    description: The password file of C(postgres).
    type: path
    default: /var/lib/postgresql/.pgpass
"""

EXAMPLES = r"""
- name: Read the identity and the secrets of the host
  pgha.cluster._identity_info:
    cluster: shop
    node: true
  no_log: true
"""

RETURN = r"""
installed:
  description: What the host has, as JSON, because every later task copies a structure.
  returned: if its files can be read
  type: str
unknown:
  description: Why they cannot.
  returned: otherwise
  type: str
"""

import json
from dataclasses import asdict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.common.unknown import Unknown
from ..module_utils.stacks.installed import Host


def result_of(host: Host) -> dict[str, str]:
    """Return an error as a value, because ``no_log`` would hide a failure's message."""
    found = host.read()
    return {"unknown": found.reason} if isinstance(found, Unknown) else {"installed": json.dumps(asdict(found))}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "cluster": {"type": "str", "required": True},
            "node": {"type": "bool", "required": True},
            "password_file": {"type": "path", "default": "/var/lib/postgresql/.pgpass", "no_log": False},
        },
        supports_check_mode=True,
    )
    if not module.no_log:
        module.fail_json(msg="This module returns secrets. Set no_log: true on its task.")
    module.exit_json(changed=False, **result_of(Host(**module.params)))


if __name__ == "__main__":
    main()
