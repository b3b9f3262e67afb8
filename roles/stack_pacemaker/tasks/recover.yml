---
# SPDX-License-Identifier: GPL-3.0-or-later
# The resource agent starts every node as a standby, which may never accept connections: if a transaction with more than 64
# subtransactions is open at the end of its WAL, it waits for the lost primary to end it (PostgreSQL manual, Hot Standby,
# Administrator's Overview). A completed recovery leaves no transaction open.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Stop PostgreSQL and keep it stopped
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Remove standby.signal
  ansible.builtin.file:
    path: "{{ postgresql_data_directory }}/standby.signal"
    state: absent

# Archive recovery ends on a new timeline, like a promotion. That matters because a returning primary may have more WAL on the old one.
- name: Create recovery.signal
  ansible.builtin.copy:
    dest: "{{ postgresql_data_directory }}/recovery.signal"
    content: ""
    owner: postgres
    group: postgres
    mode: "0600"

# A failover cannot wait for a deploy, and release 0.1.0 has not installed it.
- name: Check for pgha-start-permit
  ansible.builtin.stat:
    path: /usr/local/sbin/pgha-start-permit
    get_checksum: false
  register: __stack_pacemaker_permit

- name: Replay the WAL in single-user mode and shut down cleanly
  ansible.builtin.command:
    argv: "{{ (['/usr/local/sbin/pgha-start-permit', 'run'] if __stack_pacemaker_permit.stat.exists else []) + __stack_pacemaker_single }}"
    stdin: ""
  vars:
    __stack_pacemaker_single:
      - "{{ postgresql_bin_directory }}/postgres"
      - --single
      - -D
      - "{{ postgresql_data_directory }}"
      - -c
      - config_file={{ postgresql_config_directory }}/postgresql.conf
      - -c
      - restore_command=/bin/false
      - template1
  become: true
  become_user: postgres
  changed_when: true
  # After a crash just behind the rollback of a new unlogged table, only PostgreSQL's second recovery succeeds.
  retries: 1
  delay: 0

- name: Clear the lock, ban and failures of the node
  ansible.builtin.include_tasks: clear_lock_and_ban.yml
  when: not ansible_check_mode
