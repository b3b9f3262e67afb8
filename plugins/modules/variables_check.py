# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: variables_check
short_description: Refuse variables that cannot be resolved
version_added: 0.3.0
author:
  - pgha.cluster contributors (@pgha)
description:
  - Runs on the controller. Checks the variables of the collection and its roles on every host of the cluster.
  - Fails if one refers to an undefined variable, at any depth, or has a key that YAML has not separated from its value.
    No value is quoted. A reference to a fact is left to the task that needs it.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
options: {}
"""

EXAMPLES = r"""
- name: Check that the variables can be resolved
  pgha.cluster.variables_check:
"""

RETURN = r"""#"""
