---
# SPDX-License-Identifier: GPL-3.0-or-later
# S2: a rebooted old primary that the distribution starts takes writes that nobody else has.
- name: Take the start at boot away from the distribution
  when: postgresql_managed and __postgresql_deployed
  block:
    # One question for both. To have systemd's module ask takes seconds for each.
    - name: See what the distribution starts at boot
      ansible.builtin.command:
        argv: [systemctl, is-enabled, "{{ __postgresql_units | first }}", "{{ __postgresql_units | last }}"]
      register: __postgresql_at_boot
      changed_when: false
      check_mode: false
      # 1 says that neither is.
      failed_when: __postgresql_at_boot.rc not in [0, 1]

    # The distribution starts all clusters of a server by the one unit, also those that are nothing to us.
    - name: Find the other clusters that start at boot
      ansible.builtin.find:
        paths: /etc/postgresql
        recurse: true
        patterns: start.conf
        contains: ^auto
      register: __postgresql_others
      when: __postgresql_at_boot.stdout_lines[0] | default('') != 'disabled'

    - name: Let them do so by themselves
      ansible.builtin.systemd_service:
        name: "postgresql@{{ item }}.service"
        enabled: true
      loop: >-
        {{ __postgresql_others.files | default([]) | map(attribute='path') | map('dirname') | map('relpath', '/etc/postgresql')
        | map('replace', '/', '-') | difference([postgresql_version ~ '-' ~ postgresql_cluster]) }}

    - name: Let it start nothing
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        enabled: false
      loop: "{{ __postgresql_units }}"
      loop_control:
        index_var: __postgresql_unit_number
      when: __postgresql_at_boot.stdout_lines[__postgresql_unit_number] | default('') != 'disabled'

- name: Place the program that permits a start where the start guard is in effect
  pgha.cluster.place:
    files:
      - path: /usr/local/sbin/pgha-start-permit
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-start-permit.j2') }}"

- name: Let anything start a PostgreSQL that no cluster manager runs
  ansible.builtin.file:
    path: "{{ postgresql_config_directory }}/pgha-start-guard.conf"
    state: absent
  when: not postgresql_managed
