---
# SPDX-License-Identifier: GPL-3.0-or-later
DOCUMENTATION:
  name: fence_primitives
  short_description: Return the fence devices with their parameters for the CIB
  version_added: 0.1.0
  author:
    - pgha.cluster contributors (@pgha)
  description:
    - Takes the fence devices of the inventory and returns them with their agents' parameters, without any secret.
    - A secret named C(password) becomes the parameter C(password_script), or C(ipmitool_path) for an agent that would
      otherwise show it on ipmitool's command line. An SNMP agent gets placeholders, and the paths of wrappers for net-snmp.
    - A C(fence_scsi) device gets the reservation key of its node, and C(unfences) is true because the node must register that
      key when it joins the cluster.
    - A device that may report a suspended node as off gets C(pcmk_reboot_action=off), and one with a C(plug) or C(port) gets
      C(pcmk_host_map) or C(pcmk_host_argument). The device's own options take precedence.
  positional: directory, ipmitool_agents
  options:
    _input:
      description: The devices, each with C(name), C(server), C(agent), C(level), C(options) and C(secrets).
      type: list
      elements: dict
      required: true
    directory:
      description: The directory that holds the credentials on the nodes.
      type: str
      required: true
    ipmitool_agents:
      description: The fence agents that run ipmitool.
      type: list
      elements: str
      required: true
EXAMPLES: |
  primitives: "{{ devices | pgha.cluster.fence_primitives('/etc/pgha/fencing', ['fence_ipmilan']) }}"
RETURN:
  _value:
    description: >-
      One dictionary per device, with the keys C(name), C(server), C(agent), C(level), C(params), C(unfences), C(off_seconds),
      C(defaulted) (the names of the Pacemaker parameters that were added to C(params)) and C(off_means_no_power). The last is
      false where the fence agent may report a suspended node as off, and for unknown agents.
    type: list
    elements: dict
