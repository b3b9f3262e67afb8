# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: deploy_record
short_description: Record the state that a deploy left on a host, or compare with it
version_added: 0.1.0
description:
  - Calls a function of C(stacks.deploy_record) like M(pgha.cluster._node), and adds the hashes of the
    collection's files and of the host's variables.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  call:
    description: The path of the function below C(module_utils).
    type: str
    required: true
  with:
    description: Its other arguments.
    type: dict
"""

EXAMPLES = r"""
- name: Compare the host with the last deploy
  pgha.cluster.deploy_record:
    call: stacks.deploy_record.differences
    with:
      path: /var/lib/pgha-deploy-orders.json
"""

RETURN = r"""#"""
