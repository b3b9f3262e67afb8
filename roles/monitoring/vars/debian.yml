---
# SPDX-License-Identifier: GPL-3.0-or-later
__monitoring_exporters:
  - job: node
    packages: [prometheus-node-exporter]
    unit: prometheus-node-exporter.service
    wanted: true
  - job: postgres
    packages: [prometheus-postgres-exporter]
    unit: prometheus-postgres-exporter.service
    wanted: "{{ monitoring_postgresql | bool }}"
  - job: hacluster
    packages: [prometheus-hacluster-exporter, sudo]
    unit: ha_cluster_exporter.service
    wanted: "{{ monitoring_pacemaker | bool }}"
