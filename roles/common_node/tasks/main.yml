---
# SPDX-License-Identifier: GPL-3.0-or-later
# None of these services takes part in a failover, so they can be restarted at any time.
- name: Install the command pgha and the node's services
  pgha.cluster.node_code:
    programs: "{{ __common_node_programs }}"

- name: Write their configuration and units
  pgha.cluster.place:
    files: "{{ __common_node_files }}"

# The URL of a webhook is often its password.
- name: Write the alert hooks and the settings of pgha-control
  pgha.cluster.place:
    files:
      - {path: /etc/pgha/hooks.json, mode: "0600", content: "{{ pgha_config.hooks | to_nice_json }}\n"}
      - {path: /etc/pgha/control.json, mode: "0600", content: "{{ lookup('ansible.builtin.template', 'control.json.j2') }}"}
  diff: false

- name: Run pgha-observer, now and at boot
  pgha.cluster.daemon:
    name: pgha-observer.service
    files: [/usr/lib/pgha/current, /etc/pgha/node.json, /etc/pgha/hooks.json, /etc/systemd/system/pgha-observer.service]

- name: Run pgha-health, now and at boot
  pgha.cluster.daemon:
    name: pgha-health.service
    files: [/usr/lib/pgha/current, /etc/pgha/node.json, /etc/systemd/system/pgha-health.service]
  register: __common_node_health
  when: pgha_config.health_port > 0

- name: Check the health endpoints
  when: __common_node_health is changed and not ansible_check_mode
  # Otherwise a warning on one node would end the deploy on the others.
  any_errors_fatal: false
  block:
    - name: Request the metrics
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ pgha_config.health_port }}/metrics"
        use_proxy: false
        return_content: true
        timeout: 3
      register: __common_node_metrics
      until: "'pgha-observer' in __common_node_metrics.content | default('')"
      retries: 10
      delay: 1
  rescue:
    - name: Warn about the health endpoints
      pgha.cluster.warn:
        msg: >-
          pgha-health does not answer on port {{ pgha_config.health_port }} of {{ inventory_hostname }}. If another program
          uses that port, set pgha_health_port to a free one, or to 0. See `journalctl -u pgha-health`.

- name: Stop pgha-health if it is turned off
  ansible.builtin.systemd_service:
    name: pgha-health.service
    state: stopped
    enabled: false
  when: pgha_config.health_port == 0 and 'pgha-health.service' in host_running.split()

# Another program may have had the port before this release was deployed.
- name: Open the port of pgha-control
  when: pgha_config.control_port > 0
  any_errors_fatal: false
  block:
    - name: Listen for pgha why and pgha switchover, now and at boot
      pgha.cluster.daemon:
        name: pgha-control.socket
        files: [/etc/systemd/system/pgha-control.socket]
  rescue:
    - name: Warn about pgha-control
      pgha.cluster.warn:
        msg: >-
          pgha-control cannot listen on port {{ pgha_config.control_port }} of {{ inventory_hostname }}, so `pgha switchover` does not
          work. If another program uses that port, set pgha_control_port to a free one. See `journalctl -u pgha-control.socket`.

- name: Stop pgha-control if it is turned off
  ansible.builtin.systemd_service:
    name: pgha-control.socket
    state: stopped
    enabled: false
  when: pgha_config.control_port == 0 and not ansible_check_mode
