---
# SPDX-License-Identifier: GPL-3.0-or-later
# None of these services takes part in a failover, so they can be restarted at any time.
- name: Install the command pgha and the node's services
  pgha.cluster.place:
    programs: "{{ __common_node_programs }}"
    files: "{{ __common_node_files }}"
    services:
      - name: pgha-observer.service
        files: [/usr/lib/pgha/current, /etc/pgha/node.json, /etc/pgha/hooks.json, /etc/systemd/system/pgha-observer.service]
      - name: pgha-health.service
        files: [/usr/lib/pgha/current, /etc/pgha/node.json, /etc/systemd/system/pgha-health.service]
        stop: "{{ pgha_config.health_port == 0 }}"
        answers: "{{ {'http://127.0.0.1:' ~ pgha_config.health_port ~ '/metrics': 'pgha-observer'} }}"
        warning: >-
          pgha-health does not answer on port {{ pgha_config.health_port }} of {{ inventory_hostname }}. If another program
          uses that port, set pgha_health_port to a free one, or to 0. See `journalctl -u pgha-health`.
      # Another program may have had the port before this release was deployed.
      - name: pgha-control.socket
        files: [/etc/systemd/system/pgha-control.socket]
        stop: "{{ pgha_config.control_port == 0 }}"
        warning: >-
          pgha-control cannot listen on port {{ pgha_config.control_port }} of {{ inventory_hostname }}, so `pgha switchover` does not
          work. If another program uses that port, set pgha_control_port to a free one. See `journalctl -u pgha-control.socket`.
