---
# SPDX-License-Identifier: GPL-3.0-or-later
# postgresql.service starts every cluster on the host, including unrelated ones. A host that has just got PostgreSQL has none.
- name: Keep the other clusters starting at boot
  when: postgresql_managed and __postgresql_deployed and __postgresql_common_packages is not subset(host_added | default([]))
  block:
    - name: Check whether postgresql.service is enabled
      ansible.builtin.command:
        argv: [systemctl, is-enabled, "{{ __postgresql_units | first }}"]
      register: __postgresql_at_boot
      changed_when: false
      check_mode: false
      # 1: it is not.
      failed_when: __postgresql_at_boot.rc not in [0, 1]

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

# S2: an old primary that starts at boot would accept writes that no other node has.
- name: Install pgha-start-permit, and keep PostgreSQL from starting at boot
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/pgha-start-permit
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-start-permit.j2') }}"
      - {path: "{{ postgresql_config_directory }}/pgha-start-guard.conf", state: absent, only_if: "{{ not postgresql_managed }}"}
    services:
      - {name: "{{ __postgresql_units | first }}", start: false, only_if: "{{ postgresql_managed and __postgresql_deployed }}"}
      - {name: "{{ __postgresql_units | last }}", start: false, only_if: "{{ postgresql_managed and __postgresql_deployed }}"}
