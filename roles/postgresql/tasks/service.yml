---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2: an old primary that starts at boot would accept writes that no other node has.
- name: Keep PostgreSQL from starting at boot
  when: postgresql_managed and __postgresql_deployed
  block:
    # One command for both units; the systemd module takes seconds for each.
    - name: Check whether the PostgreSQL units are enabled
      ansible.builtin.command:
        argv: [systemctl, is-enabled, "{{ __postgresql_units | first }}", "{{ __postgresql_units | last }}"]
      register: __postgresql_at_boot
      changed_when: false
      check_mode: false
      # 1: neither is enabled.
      failed_when: __postgresql_at_boot.rc not in [0, 1]

    # postgresql.service starts every cluster on the host, including unrelated ones.
    - name: Find the other clusters that start at boot
      ansible.builtin.find:
        paths: /etc/postgresql
        recurse: true
        patterns: start.conf
        contains: ^auto
      register: __postgresql_others
      when: __postgresql_at_boot.stdout_lines[0] | default('') != 'disabled'

    - name: Enable the units of those clusters individually
      ansible.builtin.systemd_service:
        name: "postgresql@{{ item }}.service"
        enabled: true
      loop: >-
        {{ __postgresql_others.files | default([]) | map(attribute='path') | map('dirname') | map('relpath', '/etc/postgresql')
        | map('replace', '/', '-') | difference([postgresql_version ~ '-' ~ postgresql_cluster]) }}

    - name: Disable the PostgreSQL units
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        enabled: false
      loop: "{{ __postgresql_units }}"
      loop_control:
        index_var: __postgresql_unit_number
      when: __postgresql_at_boot.stdout_lines[__postgresql_unit_number] | default('') != 'disabled'

- name: Install pgha-start-permit
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/pgha-start-permit
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-start-permit.j2') }}"

- name: Remove the start guard from an unmanaged PostgreSQL
  ansible.builtin.file:
    path: "{{ postgresql_config_directory }}/pgha-start-guard.conf"
    state: absent
  when: not postgresql_managed
