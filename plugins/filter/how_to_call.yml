---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: how_to_call
  short_description: Return the command that runs a playbook, for the operator to copy
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns the command up to the name of the playbook. Each path is absolute or relative to O(start), whichever is shorter.
    - In an installed collection the command ends with C(pgha.cluster.) instead of the directory of the playbooks.
  positional: program, sources, options, start
  options:
    _input:
      description: The directory of the playbooks.
      type: path
      required: true
    program:
      description: Path of C(ansible-playbook).
      type: path
      required: true
    sources:
      description: The inventories.
      type: list
      elements: path
      required: true
    options:
      description: Additional options that every playbook run needs.
      type: str
      default: ""
    start:
      description: The operator's working directory; by default the current one.
      type: path
EXAMPLES: |
  command: "{{ playbook_dir | pgha.cluster.how_to_call('/usr/bin/ansible-playbook', ansible_inventory_sources) }}"
RETURN:
  _value:
    description: The command, such as C(ansible-playbook -i inventories/mine playbooks/).
    type: str
