# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: warn
short_description: Emits an Ansible warning
version_added: 0.2.0
description:
  - Emits a warning, which every stdout callback shows, and lets the play continue.
  - Runs on the controller and does not connect to the host.
extends_documentation_fragment:
  - pgha.cluster.attributes.info
  - pgha.cluster.attributes.internal
options:
  msg:
    description: The text of the warning. Ansible shows identical warnings only once, so include the host name.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Warn about an untested platform
  pgha.cluster.warn:
    msg: "{{ inventory_hostname }} runs an untested platform."
  when: ansible_facts['distribution'] != 'Debian'
"""

RETURN = r"""#"""
