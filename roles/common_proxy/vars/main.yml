---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_proxy_ports: >-
  {{ [common_proxy_layout.haproxy.write_port | default(0), common_proxy_layout.pgbouncer.port | default(0),
  common_proxy_layout.pgpool.port | default(0)] | select }}
