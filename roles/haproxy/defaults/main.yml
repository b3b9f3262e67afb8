---
# SPDX-License-Identifier: GPL-3.0-or-later
haproxy_cluster: main
haproxy_nodes: {}
haproxy_postgresql_port: 5432
haproxy_health_port: 8008
haproxy_write_port: 5000
haproxy_read_port: 5001
haproxy_replicas: {}
haproxy_replica_port: 5002
haproxy_max_lag: 16MB
haproxy_sources: []
haproxy_failure_tolerance_seconds: 5
haproxy_max_connections: 4000
haproxy_managed: false
