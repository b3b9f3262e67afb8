# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _check
short_description: Call a function of this collection on the controller
description:
  - Runs it in Ansible's own process, with the state that the playbook has read from the nodes.
  - First refuses a wrong option on the command line, and an operation that a standby cluster does not allow.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  call:
    description: The path of the function below C(module_utils).
    type: str
    required: true
  with:
    description: Its arguments.
    type: dict
"""

EXAMPLES = r"""
- name: Check that PostgreSQL can be reloaded
  pgha.cluster._check:
    call: operations.reload.check
"""

RETURN = r"""#"""
