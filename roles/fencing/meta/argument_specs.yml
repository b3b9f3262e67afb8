---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Fence agents and their credentials
    description:
      - Installs the agents of the given devices and places their credentials, readable by root alone, on every server but
        the one that the device powers off.
      - Sets the fact C(fencing_primitives), a list with C(name), C(server), C(agent), C(level), C(params) and C(unfences) of
        each device, as the cluster's configuration needs them. It holds no secret.
      - Where a device takes the disk of this server away and not its power (C(fence_scsi)), a service restarts the server
        when that has happened.
    options:
      fencing_devices:
        description: The devices of all servers, the same list on each of them.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the device, as in the cluster's configuration.
            type: str
            required: true
          server:
            description: The server that it powers off.
            type: str
            required: true
          agent:
            description: Name of the fence agent, such as C(fence_ipmilan).
            type: str
            required: true
          level:
            description: Devices of one server are tried in the order of their levels.
            type: int
          off_seconds:
            description:
              - How long the device may take to power the node off, from 1 to 40. It sets the fence delay of two nodes without a witness.
              - The default is 3 for IPMI and C(fence_scsi), and 15 for every other fence agent.
            type: raw
          options:
            description: Parameters of the agent, none of them secret.
            type: dict
          secrets:
            description:
              - Secret parameters of the agent; they stay out of the cluster's configuration.
              - Agents can take C(password), C(passwd) and C(snmp_priv_passwd) in this way, and no others.
            type: dict
            no_log: true
      fencing_self:
        description: Name of this server.
        type: str
        required: true
      fencing_directory:
        description: Where credentials are kept.
        type: path
        default: /etc/pgha/fencing
      fencing_packages:
        description: Packages of agents that this role does not know, agent to list.
        type: dict
        default: {}
