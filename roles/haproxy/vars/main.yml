---
# SPDX-License-Identifier: GPL-3.0-or-later
__haproxy_file: /etc/pgha-haproxy/haproxy.cfg
__haproxy_script: "{{ __haproxy_file | dirname }}/old-worker.lua"
__haproxy_run_directory: /run/pgha-haproxy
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
