---
# SPDX-License-Identifier: GPL-3.0-or-later
# One server becomes a copy of the primary: what it wrote apart from it is undone, or all is copied. It is no standby from
# the first step to the last: interrupted anywhere in between, nobody starts PostgreSQL there, and the next run does all of
# it again (S2, S4).
- name: Let it be no standby
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, leave]
  register: __stack_keepalived_left
  # Status 4 is an agent that gave no answer, as right after a boot. Any other one is its word.
  until: __stack_keepalived_left.rc | default(0) != 4
  retries: 10
  delay: 1
  changed_when: true
  when: not ansible_check_mode

- name: Stop PostgreSQL on the server
  ansible.builtin.systemd_service:
    name: "{{ __stack_keepalived_unit }}"
    state: stopped

- name: Copy the primary's data
  pgha.cluster.pg_standby:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    wal_directory: "{{ postgresql_wal_directory | default(omit, true) }}"
    config_file: "{{ postgresql_config_directory }}/postgresql.conf"
    host: "{{ __stack_keepalived_topology.peers[__stack_keepalived_peer] }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_replication_user }}"
    catalog_user: "{{ postgresql_rewind_user }}"
    slot: "{{ __stack_keepalived_topology.slots[inventory_hostname] }}"
    sslmode: verify-ca
    sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
    checkpoint: fast
    max_rate: "{{ __stack_keepalived_input_clone_max_rate }}"
    force: "{{ __stack_keepalived_input_rebuild == 'clone' }}"
  become: true
  become_user: postgres
  register: __stack_keepalived_clone

- name: Show what was decided
  ansible.builtin.debug:
    msg: "{{ __stack_keepalived_clone.decision }}: {{ __stack_keepalived_clone.reason }}"

# Only now is the directory proven to be a standby's. An agent that was restarted a moment ago has not heard the primary's.
- name: Let it be a standby
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, join]
  register: __stack_keepalived_joined
  until: __stack_keepalived_joined is success
  retries: 10
  delay: 1
  changed_when: true
  when: not ansible_check_mode

- name: See it follow the primary
  ansible.builtin.include_tasks: joined.yml
