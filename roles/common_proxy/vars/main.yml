---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_proxy_ports: >-
  {{ [common_proxy_layout.haproxy.write_port | default(0), common_proxy_layout.pgbouncer.port | default(0),
  common_proxy_layout.pgpool.port | default(0)] | select }}
# No other proxy of this cluster has been installed on this host in this run.
__common_proxy_first: "{{ __common_proxy_cluster | default('') != __common_proxy.cluster }}"
__common_proxy_check_file: /etc/pgha-vip-check.json
__common_proxy_check_unit: /etc/systemd/system/pgha-vip-check.service
__common_proxy_check:
  vip: "{{ common_proxy_layout.vip }}"
  peers: "{{ common_proxy_layout.hosts.values() | reject('eq', common_proxy_layout.hosts[inventory_hostname]) }}"
  ports: "{{ common_proxy_layout.ports | selectattr('entry') }}"
  tolerance: "{{ common_proxy_failure_tolerance_seconds | float }}"
  password: "{{ common_proxy_probe_password }}"
  mover: "{{ common_proxy_layout.mover }}"
__common_proxy_by_pacemaker: "{{ common_proxy_layout.mover == 'pacemaker' }}"
__common_proxy_check_service:
  description: Decide whether this host may hold the proxies' VIP
  # The proxies' own user must not be able to change the CIB.
  user: "{{ 'hacluster' if __common_proxy_by_pacemaker else 'pgha-proxy' }}"
  group: "{{ 'haclient' if __common_proxy_by_pacemaker else 'pgha-proxy' }}"
  lines:
    - "ExecStart=/usr/local/sbin/pgha-vip-check {{ __common_proxy_check_file }}"
    # systemd removes the verdict with the service, so keepalived never reads an old one.
    - RuntimeDirectory=pgha-vip-check
    - "ExecStopPost={{ '-/usr/sbin/attrd_updater --name=pgha-proxy --delete' if __common_proxy_by_pacemaker else '' }}"
    - WatchdogSec=60
    - WatchdogSignal=SIGKILL
