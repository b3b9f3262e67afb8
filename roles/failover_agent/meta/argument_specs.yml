---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: The agent that decides about failover where no cluster manager does
    description:
      - Installs, configures and runs C(pgha-agent) on one of two database servers.
      - An upgrade restarts the agent and moves nothing. Only one that has been told to begin or to join acts.
    options:
      failover_agent_name:
        type: str
        default: "{{ inventory_hostname }}"
        description: This server's name, under which it replicates.
      failover_agent_peer:
        type: str
        required: true
        description: The other server's name.
      failover_agent_listen:
        type: list
        elements: str
        required: true
        description: Addresses of this server, one in each network that both servers have.
      failover_agent_peers:
        type: list
        elements: str
        required: true
        description: Addresses of the other server, in the same networks and the same order.
      failover_agent_port:
        type: int
        default: 5480
        description: UDP port on which the two agents talk.
      failover_agent_secret:
        type: str
        required: true
        no_log: true
        description: Signs what the two agents say to each other. At least 32 characters, the same on both.
      failover_agent_stack:
        type: str
        choices: [keepalived, vote]
        required: true
        description: Who moves the clients' addresses, and who is the arbiter.
      failover_agent_strict:
        type: bool
        default: false
        description: The primary never goes on without the standby. Needed where nothing can power a server off.
      failover_agent_fencing:
        type: bool
        default: true
        description: The other server can be powered off.
      failover_agent_postgresql_port:
        type: int
        default: 5432
        description: PostgreSQL's TCP port.
      failover_agent_data_directory:
        type: path
        required: true
        description: PostgreSQL's data directory.
      failover_agent_bin_directory:
        type: path
        required: true
        description: Where PostgreSQL's own programs stand.
      failover_agent_unit:
        type: str
        required: true
        description: The unit that starts PostgreSQL, such as C(postgresql@15-main.service).
      failover_agent_socket_directory:
        type: path
        default: /var/run/postgresql
        description: Where PostgreSQL's socket is.
      failover_agent_ping_targets:
        type: list
        elements: str
        default: []
        description: Addresses in the clients' network that answer a ping as long as this server reaches it.
      failover_agent_client_address:
        type: str
        default: ""
        description: This server's own address in the clients' network.
      failover_agent_relay:
        type: list
        elements: raw
        default: []
        description: Address and port of the vote host's relay to the primary; only with O(failover_agent_stack=vote).
      failover_agent_addresses:
        type: list
        elements: dict
        default: []
        description: The addresses that clients use.
        options:
          ip:
            type: str
            required: true
            description: The address.
          prefix:
            type: int
            required: true
            description: Length of its network's prefix.
          kind:
            type: str
            choices: [write, read]
            required: true
            description: Whether it follows the primary or prefers the standby.
      failover_agent_conninfo:
        type: str
        required: true
        description: How this server's standby connects to the other server; without a password.
      failover_agent_slot:
        type: str
        required: true
        description: The replication slot that this server uses on the other one.
      failover_agent_peer_slot:
        type: str
        required: true
        description: The replication slot that the other server uses here.
      failover_agent_fence_devices:
        type: list
        elements: dict
        default: []
        description: The cluster's fence devices, as the role fencing describes them; the agent uses those of the other server.
      failover_agent_process_group:
        type: str
        default: ""
        description: Where C(/proc) hides the processes of others (C(hidepid)), the number of the group that sees them.
      failover_agent_hooks:
        type: dict
        default: {}
        description: Whom to tell of what happens.
        options:
          command:
            type: str
            description: A program, with arguments; it gets the event as JSON on its standard input.
          webhook:
            type: str
            description: A URL; it gets the event as JSON.
          mail:
            type: str
            description: An address, reached through the local MTA.
      failover_agent_lag_limit_bytes:
        type: int
        default: 67108864
        description: From this lag on C(pgha-agent check) warns.
      failover_agent_fence_delay_seconds:
        type: int
        default: 3
        description:
          - On the stack C(keepalived), how long a standby waits before it fences a primary that still has power.
          - It has to cover a power-off of the standby. C(head_start) in O(failover_agent_timing) overrides it.
      failover_agent_timing:
        type: dict
        default: {}
        description: Seconds that override the derived ones; docs/failure-tolerance.md lists the keys.
      failover_agent_watchdog_seconds:
        type: int
        description: systemd restarts an agent that shows no sign of life for this long. By default derived from the failure tolerance.
      failover_agent_failure_tolerance_seconds:
        description: A silence shorter than this has no consequence; from 1 to 60. The agent's timing derives from it.
        type: float
        default: 5
