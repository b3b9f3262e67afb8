---
# SPDX-License-Identifier: GPL-3.0-or-later
# This node's name, which is also its application_name in replication.
failover_agent_name: "{{ inventory_hostname }}"
failover_agent_port: 5480
# The other node of a pair.
failover_agent_peer: ""
failover_agent_peers: []
failover_agent_peer_slot: ""
# In its place, all nodes of an election, as {name: {addresses, address, zone}}.
failover_agent_nodes: {}
failover_agent_priority: 1
failover_agent_strict: false
failover_agent_fencing: true
failover_agent_postgresql_port: 5432
failover_agent_socket_directory: /var/run/postgresql
failover_agent_config_directory: ""
failover_agent_pid_file: ""
failover_agent_ping_targets: []
failover_agent_client_address: ""
# [address, port] of the relay on the witness; empty on the keepalived stack.
failover_agent_relay: []
# The VIPs as [{ip, prefix, kind}], where kind is write or read.
failover_agent_addresses: []
# Fence devices in the format of the fencing role; the agent uses those of the peer.
failover_agent_fence_devices: []
# The GID that may see other users' processes where /proc is mounted with hidepid.
failover_agent_process_group: ""
failover_agent_hooks: {}
failover_agent_cluster_name: ""
failover_agent_lag_limit_bytes: 67108864
failover_agent_timing: {}
failover_agent_fence_delay_seconds: 3
failover_agent_watchdog_seconds: "{{ (failover_agent_failure_tolerance_seconds | pgha.cluster.timeouts).services.agent_watchdog_seconds }}"
failover_agent_failure_tolerance_seconds: 5
failover_agent_etcd_members: {}
failover_agent_etcd_port: 2479
failover_agent_tls_ca_certificate: ""
failover_agent_tls_ca_key: ""
failover_agent_tls_renew: false
