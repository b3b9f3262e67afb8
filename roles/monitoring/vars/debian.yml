---
# SPDX-License-Identifier: GPL-3.0-or-later
__monitoring_exporters:
  - job: node
    port: 9100
    packages: [prometheus-node-exporter]
    unit: prometheus-node-exporter.service
    wanted: true
  - job: postgres
    port: 9187
    packages: [prometheus-postgres-exporter]
    unit: prometheus-postgres-exporter.service
    wanted: "{{ monitoring_postgresql | bool }}"
  - job: hacluster
    port: 9664
    packages: [prometheus-hacluster-exporter, sudo]
    unit: ha_cluster_exporter.service
    wanted: "{{ monitoring_pacemaker | bool }}"
