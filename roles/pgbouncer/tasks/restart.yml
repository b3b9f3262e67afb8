---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts a PgBouncer that is deployed, if it has settings that it cannot reload.
- name: Look for PgBouncer
  pgha.cluster._node:
    call: proxy.installed.read_deployed
  register: __pgbouncer_deployed

- name: Restart PgBouncer for its new settings
  pgha.cluster.place:
    services:
      - name: "{{ __pgbouncer_unit | basename }}"
        files: ["{{ __pgbouncer_directory }}/restart-later", "{{ __pgbouncer_unit }}"]
        port: "{{ pgbouncer_port }}"
  when: __pgbouncer_deployed.proxies.pgbouncer.configured | default(false)
  throttle: 1
