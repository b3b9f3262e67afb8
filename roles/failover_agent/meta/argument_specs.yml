---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Install pgha-agent, which decides on failover without Pacemaker
    description:
      - Installs, configures and runs C(pgha-agent) on one database node, of a pair or of an election.
      - An upgrade restarts the agent and causes no failover. The agent acts only after C(pgha-agent init) or C(pgha-agent join).
    options:
      failover_agent_name:
        type: str
        default: "{{ inventory_hostname }}"
        description: This node's name, which is also its C(application_name) in replication.
      failover_agent_peer:
        type: str
        default: ""
        description: The name of the other node of a pair, the peer.
      failover_agent_nodes:
        type: dict
        default: {}
        version_added: 0.5.0
        description:
          - In place of a peer, all nodes that elect the primary through etcd, by name. It must include this node.
          - Each has its C(addresses) in the order of O(failover_agent_listen), the C(address) for replication, and its C(zone), which may be empty.
      failover_agent_priority:
        type: int
        default: 1
        version_added: 0.5.0
        description: An election prefers the node with the highest number, and never promotes one with 0.
      failover_agent_listen:
        type: list
        elements: str
        required: true
        description: This node's addresses, one in each network that all nodes share.
      failover_agent_peers:
        type: list
        elements: str
        default: []
        description: The peer's addresses, in the same networks and the same order.
      failover_agent_port:
        type: int
        default: 5480
        description: The UDP port for the heartbeats.
      failover_agent_secret:
        type: str
        required: true
        no_log: true
        description: Signs the heartbeats. At least 32 characters, and the same on all nodes.
      failover_agent_stack:
        type: str
        choices: [keepalived, vote]
        required: true
        description: Selects what moves the VIPs and what serves as the witness.
      failover_agent_strict:
        type: bool
        default: false
        description: The primary never commits without the standby. Required without fencing.
      failover_agent_fencing:
        type: bool
        default: true
        description: Whether the peer has a fence device.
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
        description: The directory of PostgreSQL's programs.
      failover_agent_unit:
        type: str
        required: true
        description: The unit that starts PostgreSQL, such as C(postgresql@15-main.service).
      failover_agent_socket_directory:
        type: path
        default: /var/run/postgresql
        description: The directory of PostgreSQL's Unix socket.
      failover_agent_config_directory:
        type: str
        default: ""
        description: The directory of C(postgresql.conf). Empty for the one that Debian gives the unit.
      failover_agent_pid_file:
        type: str
        default: ""
        description: PostgreSQL's C(external_pid_file). Empty for the one that Debian gives the unit.
      failover_agent_ping_targets:
        type: list
        elements: str
        default: []
        description: Addresses in the client network that respond to a ping while this node reaches that network.
      failover_agent_client_address:
        type: str
        default: ""
        description: This node's own address in the client network.
      failover_agent_relay:
        type: list
        elements: raw
        default: []
        description: The address and port of the relay on the witness; only with O(failover_agent_stack=vote).
      failover_agent_addresses:
        type: list
        elements: dict
        default: []
        description: The VIPs.
        options:
          ip:
            type: str
            required: true
            description: The address.
          prefix:
            type: int
            required: true
            description: Its prefix length.
          kind:
            type: str
            choices: [write, read]
            required: true
            description: The write VIP is on the primary, and the read VIP prefers the standby.
      failover_agent_conninfo:
        type: str
        required: true
        description:
          - The C(primary_conninfo) with which this node streams from the peer, without a password.
          - With O(failover_agent_nodes), also without C(host), C(port) and C(application_name).
      failover_agent_slot:
        type: str
        required: true
        description: The replication slot that this node uses on the peer.
      failover_agent_peer_slot:
        type: str
        default: ""
        description: The replication slot that the peer uses on this node.
      failover_agent_fence_devices:
        type: list
        elements: dict
        default: []
        description: The cluster's fence devices in the format of the C(fencing) role. The agent uses those of the peer.
      failover_agent_process_group:
        type: str
        default: ""
        description: The GID that may see other users' processes where C(/proc) is mounted with C(hidepid).
      failover_agent_cluster_name:
        type: str
        default: ""
        description: The name of the cluster, for the alerts.
      failover_agent_hooks:
        type: dict
        default: {}
        description: The alert hooks.
        options:
          command:
            type: str
            description: A command line that receives the event as JSON on standard input.
          webhook:
            type: str
            description: A URL that receives the event as JSON.
          webhook_proxy:
            type: str
            description: The HTTP proxy that the webhook is reached through, as a URL.
          mail:
            type: str
            description: A mail address, reached through the local MTA.
      failover_agent_lag_limit_bytes:
        type: int
        default: 67108864
        description: The replication lag at which C(pgha-agent check) warns.
      failover_agent_fence_delay_seconds:
        type: int
        default: 3
        description:
          - On the C(keepalived) stack, how long a standby waits before it fences a primary that still has power.
          - It must cover a power-off of the standby. C(fence_delay) in O(failover_agent_timing) overrides it.
      failover_agent_timing:
        type: dict
        default: {}
        description:
          - Timeouts in seconds that override the derived ones; docs/failure-tolerance.md explains them.
          - The keys are C(message_max_age), C(standby_timeout), C(primary_timeout), C(streaming_timeout), C(sync_standby_timeout),
            C(handover_timeout), C(unhealthy_timeout), C(slow_write_timeout), C(client_network_timeout), C(isolation_timeout),
            C(fence_delay), C(kill_timeout) and C(final_wal_timeout).
      failover_agent_watchdog_seconds:
        type: int
        description: systemd restarts an agent whose main loop hangs for this long. By default derived from the failure tolerance.
      failover_agent_failure_tolerance_seconds:
        description: A stall shorter than this has no consequence; from 1 to 60. The agent's timeouts derive from it.
        type: float
        default: 5
      failover_agent_etcd_members:
        type: dict
        default: {}
        version_added: 0.3.0
        description: The address of each member of the etcd that decides between the nodes, by name. Only for the C(vote) stack.
      failover_agent_etcd_port:
        type: int
        default: 2479
        version_added: 0.3.0
        description: Their port for clients.
      failover_agent_tls_ca_certificate:
        type: str
        default: ""
        version_added: 0.3.0
        description: With etcd, the certificate of its authority, in PEM format.
      failover_agent_tls_ca_key:
        type: str
        default: ""
        version_added: 0.3.0
        description: Its key, which signs the agent's client certificate on the controller.
      failover_agent_tls_renew:
        type: bool
        default: false
        version_added: 0.3.0
        description: Replace the agent's key and certificate, even if that is not due.
