#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the inventory and resolves the configuration. The action of the same name does the work."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _resolve
short_description: Validate the inventory and resolve a host's configuration
description:
  - Runs on the controller, and connects to no host. Register its result as C(pgha_config).
  - The result has each C(pgha_*) variable in canonical form and without the prefix, and what follows from them, such as
    C(topology) and C(timeouts). A key that depends on facts or cannot be resolved is evaluated when a task reads it.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  validate:
    description:
      - Whether the task fails on C(localhost) if any variable of any host is wrong. No value is quoted.
      - With V(false), only the stack, the name and the addresses of the cluster are evaluated.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Resolve the configuration
  pgha.cluster._resolve:
  register: pgha_config
"""

RETURN = r"""
summary:
  description: The configured cluster, as text.
  returned: on C(localhost), with O(validate)
  type: list
  elements: str
"""
