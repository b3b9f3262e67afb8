---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Fence agents and their credentials
    description:
      - Installs the fence agents of the given devices, and their credentials, readable only by root, on every node except
        the one that the device powers off.
      - Sets the fact C(fencing_primitives), a list with C(name), C(server), C(agent), C(level), C(params) and C(unfences) of
        each device, as needed for the CIB. It contains no secret.
      - For a node that is fenced from its disk (C(fence_scsi)), installs a service that reboots the node when that happens.
    options:
      fencing_devices:
        description: The fence devices of all nodes, the same list on every node.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the device, as in the CIB.
            type: str
            required: true
          server:
            description: The node that it fences.
            type: str
            required: true
          agent:
            description: Name of the fence agent, such as C(fence_ipmilan).
            type: str
            required: true
          level:
            description: The fencing level. The devices of a node are tried in the order of their levels.
            type: int
          off_seconds:
            description:
              - How long the device may take to power the node off, from 1 to 40. It sets the fence delay of two nodes without a witness.
              - The default is 3 for IPMI and C(fence_scsi), and 15 for every other fence agent.
            type: raw
          options:
            description: Parameters of the fence agent that are not secret.
            type: dict
          secrets:
            description:
              - Secret parameters of the fence agent, which are kept out of the CIB.
              - Only C(password), C(passwd), C(snmp_priv_passwd) and the C(community) of SNMP are supported.
            type: dict
            no_log: true
      fencing_self:
        description: Name of this node.
        type: str
        required: true
      fencing_directory:
        description: Where credentials are kept.
        type: path
        default: /etc/pgha/fencing
      fencing_packages:
        description: A list of packages for each fence agent that this role does not know.
        type: dict
        default: {}
