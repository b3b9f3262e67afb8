---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the password of the PostgreSQL exporter
  pgha.cluster.place:
    files:
      - {path: /etc/pgha, state: directory, mode: "0755"}
      - {path: "{{ __monitoring_password_file }}", group: prometheus, mode: "0640", content: "{{ monitoring_postgresql_password }}"}
  diff: false
  no_log: true
  when: monitoring_postgresql | bool

- name: Allow the HA cluster exporter its commands
  pgha.cluster.place:
    files:
      - path: "{{ __monitoring_sudoers }}"
        mode: "0440"
        content: "{{ lookup('ansible.builtin.template', 'sudoers.j2') }}"
        validate: /usr/sbin/visudo -cf %s
      - {path: "{{ __monitoring_wrappers }}", state: directory, mode: "0755"}
      - {path: "{{ __monitoring_wrappers }}/crm_mon", mode: "0755", content: &wrapper "{{ lookup('ansible.builtin.file', 'as-root', rstrip=false) }}"}
      - {path: "{{ __monitoring_wrappers }}/cibadmin", mode: "0755", content: *wrapper}
      - {path: "{{ __monitoring_wrappers }}/corosync-cfgtool", mode: "0755", content: *wrapper}
      - {path: "{{ __monitoring_wrappers }}/corosync-quorumtool", mode: "0755", content: *wrapper}
  when: monitoring_pacemaker | bool

- name: Write the drop-ins of the exporters
  pgha.cluster.place:
    files:
      - {path: "/etc/systemd/system/{{ item.unit }}.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ item.unit }}.d/pgha.conf"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'exporter.conf.j2') }}"
  loop: "{{ __monitoring_wanted }}"
  loop_control:
    label: "{{ item.unit }}"
