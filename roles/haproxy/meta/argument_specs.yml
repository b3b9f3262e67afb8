---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Route PostgreSQL sessions by the health endpoints
    version_added: 0.2.0
    description:
      - Runs C(pgha-haproxy.service), with a write port and a read port. TLS passes through it.
    options:
      haproxy_cluster:
        type: str
        default: main
        description: The name of the cluster. A host can be the proxy of only one.
      haproxy_nodes:
        type: dict
        default: {}
        description: The address of each database node, by name.
      haproxy_postgresql_port:
        type: int
        default: 5432
        description: The port of PostgreSQL on the nodes.
      haproxy_health_port:
        type: int
        default: 8008
        description: The port of the health endpoints.
      haproxy_write_port:
        type: int
        default: 5000
        description: Leads to the primary.
      haproxy_read_port:
        type: int
        default: 5001
        description: Leads to the standbys in turn, or to the primary if there is none.
      haproxy_replicas:
        type: dict
        default: {}
        description: The address of each read replica behind the shared endpoint, by its name.
      haproxy_replica_port:
        type: int
        default: 5002
        description: Leads to the replica with the fewest sessions. It is open only if there are replicas.
      haproxy_max_lag:
        type: str
        default: 16MB
        description: A standby that lags more gets no sessions.
      haproxy_sources:
        type: list
        elements: str
        default: []
        description: The addresses and networks of the clients.
      haproxy_failure_tolerance_seconds:
        type: float
        default: 5
        description: A node that stalls for less keeps its sessions.
      haproxy_max_connections:
        type: int
        default: 4000
        description: The most sessions on both ports together.
      haproxy_managed:
        type: bool
        default: false
        description: Whether a cluster manager starts the service.
