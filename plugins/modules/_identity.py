#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _identity
short_description: Compare the inventory and the secrets file with the hosts, or write the file
description:
  - Runs on the controller, and changes no host.
  - It takes the secrets from variables and not from options, so that its refusals need not be hidden.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  state:
    description:
      - V(recovered) writes the file, which must not exist.
      - V(stored) writes the generated secrets if it does not, and makes git ignore every plain copy.
    type: str
    choices: [checked, recovered, stored]
    default: checked
  path:
    description: The secrets file.
    type: str
    required: true
  hosts:
    description: The hosts whose secrets count.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Compare the inventory and the secrets file with the hosts
  pgha.cluster._identity:
    path: /home/dba/inventory/secrets.yml
    hosts: [db1, db2]
"""

RETURN = r"""
lines:
  description: What was recovered, and what to do next.
  returned: with O(state=recovered)
  type: list
  elements: str
"""
