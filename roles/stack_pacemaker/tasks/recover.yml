---
# SPDX-License-Identifier: GPL-3.0-or-later
# The agent starts every server as a standby, and that one may never answer: where a transaction with more than 64 savepoints
# was open when its log ends, it waits for the primary's word that this is over (PostgreSQL's documentation, Hot Standby,
# Administrator's Overview). That primary is lost. A recovery that has ended leaves nothing open.
- name: Know where PostgreSQL's files stand on this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Keep PostgreSQL down on the server
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Let it look for no primary
  ansible.builtin.file:
    path: "{{ postgresql_data_directory }}/standby.signal"
    state: absent

# With this it goes on with a timeline of its own, as after a promotion: a primary that comes back may have written more on the
# old one.
- name: Let it recover by what it has
  ansible.builtin.copy:
    dest: "{{ postgresql_data_directory }}/recovery.signal"
    content: ""
    owner: postgres
    group: postgres
    mode: "0600"

# A cluster that an earlier release deployed has none.
- name: Look for the program that permits a start
  ansible.builtin.stat:
    path: /usr/local/sbin/pgha-start-permit
    get_checksum: false
  register: __stack_pacemaker_permit

- name: Replay all of that, with nobody connected, and stop in order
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

- name: Lift what keeps this server's data from being used
  ansible.builtin.include_tasks: lift.yml
  when: not ansible_check_mode
