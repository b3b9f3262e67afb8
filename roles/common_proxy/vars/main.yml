---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_proxy_ports: >-
  {{ [common_proxy_layout.haproxy.write_port | default(0), common_proxy_layout.pgbouncer.port | default(0),
  common_proxy_layout.pgpool.port | default(0)] | select }}
# No other proxy of this cluster has been installed on this host in this run.
__common_proxy_first: "{{ __common_proxy_cluster | default('') != __common_proxy.cluster }}"
