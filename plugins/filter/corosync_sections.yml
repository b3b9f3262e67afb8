---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: corosync_sections
  short_description: Serialise settings for corosync.conf
  version_added: 0.2.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Writes each boolean in the spelling that its key takes, and a mapping or a list of mappings as subsections.
  options:
    _input:
      description: Settings by section, as in C(corosync_settings).
      type: raw
      required: true

EXAMPLES: |
  - name: Show what would be written
    ansible.builtin.debug:
      msg: "{{ {'logging': {'debug': true}} | pgha.cluster.corosync_sections }}"

RETURN:
  _value:
    description: The indented lines for each of C(totem), C(logging), C(quorum) and C(system).
    type: dict
