---
# SPDX-License-Identifier: GPL-3.0-or-later
__haproxy_file: /etc/pgha-haproxy/haproxy.cfg
__haproxy_unit: /etc/systemd/system/pgha-haproxy.service
__haproxy_service:
  description: HAProxy for PostgreSQL
  lines:
    - Type=notify
    - "ExecStart=/usr/sbin/haproxy -Ws -f {{ __haproxy_file }}"
    # Sessions go on in the old worker.
    - ExecReload=/bin/kill -USR2 $MAINPID
    - SuccessExitStatus=143
    - RuntimeDirectory=pgha-haproxy
