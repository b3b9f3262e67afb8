---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Prometheus exporters, alert rules and a Grafana dashboard for a cluster
    version_added: 0.2.0
    description:
      - Installs Debian's node, PostgreSQL and HA cluster exporters. All run as the user C(prometheus).
      - The task file C(server_files) writes the files for Prometheus and Grafana, and C(disable) stops the exporters.
    options:
      monitoring_postgresql:
        description: Whether the node runs PostgreSQL.
        type: bool
        default: true
      monitoring_postgresql_port:
        description: The port of PostgreSQL.
        type: int
        default: 5432
      monitoring_postgresql_user:
        description: A member of C(pg_monitor) that may connect from 127.0.0.1.
        type: str
        default: pgha_monitor
      monitoring_postgresql_password:
        description: Its password.
        type: str
        default: ""
        no_log: true
      monitoring_pacemaker:
        description: Whether the node runs Pacemaker.
        type: bool
        default: false
      monitoring_directory:
        description: For C(server_files), the directory that receives the files.
        type: path
        default: monitoring
      monitoring_cluster:
        description: For C(server_files), the value of the label C(cluster).
        type: str
        default: main
      monitoring_nodes:
        description: For C(server_files), the C(name) and C(address) of each node.
        type: list
        elements: dict
        default: []
      monitoring_health_port:
        description: For C(server_files), the port of the health endpoints; V(0) if they are off.
        type: int
        default: 8008
      monitoring_exporters:
        description: For C(server_files), whether the nodes have the exporters.
        type: bool
        default: true
