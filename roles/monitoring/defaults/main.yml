---
# SPDX-License-Identifier: GPL-3.0-or-later
monitoring_postgresql: true
monitoring_postgresql_port: 5432
monitoring_postgresql_user: pgha_monitor
monitoring_postgresql_password: ""
monitoring_pacemaker: false
# For server_files.yml.
monitoring_directory: monitoring
monitoring_cluster: main
monitoring_nodes: []
monitoring_health_port: 8008
monitoring_exporters: true
