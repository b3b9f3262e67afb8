#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a support bundle."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _support_bundle
short_description: Write a support bundle
description:
  - Runs on the controller. Masks the secrets of the secrets file and of the inventory, and whatever has the form of a
    secret.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
options:
  path:
    description: The archive to write.
    type: path
    required: true
  hosts:
    description: What each host has packed; empty if it has not answered.
    type: dict
    required: true
  texts:
    description: Further files by name.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Write a support bundle
  pgha.cluster._support_bundle:
    path: support.tar.gz
    hosts: {}
"""

RETURN = r"""
lines:
  description: What was written.
  returned: success
  type: list
  elements: str
"""
