---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: fence_files
  short_description: Return the files that a node needs to fence the other nodes
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Returns the passwords, and the scripts that pass them to the fence agents. The result is secret.
    - Omits the devices that fence the node itself, which it never uses.
  positional: directory, ipmitool_agents, ipmitool, server
  options:
    _input:
      description: The devices, each with C(name), C(server), C(agent), C(level), C(options) and C(secrets).
      type: list
      elements: dict
      required: true
    directory:
      description: The directory for the files.
      type: str
      required: true
    ipmitool_agents:
      description: The fence agents that run ipmitool.
      type: list
      elements: str
      required: true
    ipmitool:
      description: Path of ipmitool.
      type: str
      required: true
    server:
      description: The name of the node that the files are for.
      type: str
      required: true
EXAMPLES: |
  wanted: "{{ devices | pgha.cluster.fence_files('/etc/pgha/fencing', ['fence_ipmilan'], '/usr/bin/ipmitool', 'n1') }}"
RETURN:
  _value:
    description: One dictionary per file, with the keys C(path), C(mode) and C(content).
    type: list
    elements: dict
