# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _node
short_description: Call a function of this collection on a host
description:
  - Runs it from the installed code if that equals the controller's, and otherwise from a copy in C(/run/pgha-code).
  - Calls it again, and shows its C(progress), while it returns C(finished=false).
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
- name: Stop PostgreSQL in the whole cluster
  pgha.cluster._node:
    call: control.operations.halt
"""

RETURN = r"""#"""
