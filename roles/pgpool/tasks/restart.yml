---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts a Pgpool-II that is deployed, if it has a certificate or settings that it cannot reload.
- name: Look for Pgpool-II
  pgha.cluster._node:
    call: proxy.installed.read_deployed
  register: __pgpool_deployed

- name: Restart Pgpool-II for its new certificate or settings
  pgha.cluster.place:
    services:
      - name: "{{ __pgpool_unit | basename }}"
        files: ["{{ __pgpool_directory }}/server.crt", "{{ __pgpool_directory }}/restart-later", "{{ __pgpool_unit }}"]
        port: "{{ pgpool_port }}"
  when: __pgpool_deployed.proxies.pgpool.configured | default(false)
  throttle: 1
