#!/usr/bin/python
# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: secrets_rotation
short_description: Replace the passwords in the secrets file
version_added: 0.2.0
description:
  - Runs on the controller. A file that is encrypted with C(ansible-vault) stays so, with the same password.
  - Changes no host. The playbook C(rotate_secrets) applies the new passwords.
extends_documentation_fragment:
  - pgha.cluster.attributes
  - pgha.cluster.attributes.internal
attributes:
  diff_mode:
    support: none
options:
  path:
    description: The secrets file.
    type: path
    required: true
"""

EXAMPLES = r"""
- name: Generate new passwords
  pgha.cluster.secrets_rotation:
    path: /home/dba/inventory/secrets.yml
"""

RETURN = r"""
previous:
  description: The copy of the file as it was.
  returned: success
  type: str
"""
