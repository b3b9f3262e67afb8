---
# SPDX-License-Identifier: GPL-3.0-or-later
# Names of this server and of the other one, as PostgreSQL's replication knows them.
failover_agent_name: "{{ inventory_hostname }}"
failover_agent_port: 5480
failover_agent_strict: false
failover_agent_fencing: true
failover_agent_postgresql_port: 5432
failover_agent_socket_directory: /var/run/postgresql
failover_agent_ping_targets: []
failover_agent_client_address: ""
# [address, port] of the vote host's relay; empty on the stack keepalived.
failover_agent_relay: []
# [{ip, prefix, kind}], kind write or read.
failover_agent_addresses: []
# Fence devices as the role fencing describes them; the agent uses those of the other server.
failover_agent_fence_devices: []
# The number of the group that sees the processes of others, where /proc is mounted with hidepid.
failover_agent_process_group: ""
failover_agent_hooks: {}
failover_agent_lag_limit_bytes: 67108864
failover_agent_timing: {}
failover_agent_fence_delay_seconds: 3
failover_agent_watchdog_seconds: "{{ (failover_agent_failure_tolerance_seconds | pgha.cluster.timeouts).services.agent_watchdog_seconds }}"
failover_agent_failure_tolerance_seconds: 5
