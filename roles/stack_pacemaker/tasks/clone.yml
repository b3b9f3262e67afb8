---
# SPDX-License-Identifier: GPL-3.0-or-later
# One server becomes a copy of the primary: what it wrote apart from it is undone, or all is copied. The attribute goes
# first and comes last: interrupted anywhere in between, the server does not start PostgreSQL, and the next run does all
# of it again (S2, S4).
- name: Leave a primary alone
  ansible.builtin.include_tasks: no_primary.yml

- name: Keep PostgreSQL down on the server
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"

- name: Copy the primary's data
  pgha.cluster.pg_standby:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    wal_directory: "{{ postgresql_wal_directory | default(omit, true) }}"
    config_file: "{{ postgresql_config_directory }}/postgresql.conf"
    host: "{{ __stack_pacemaker_topology.virtual.replication.address }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_replication_user }}"
    catalog_user: "{{ postgresql_rewind_user }}"
    slot: "{{ __stack_pacemaker_topology.slots[inventory_hostname] }}"
    sslmode: verify-ca
    sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
    checkpoint: fast
    connection_elsewhere: true
    max_rate: "{{ __stack_pacemaker_input_clone_max_rate }}"
    force: "{{ __stack_pacemaker_input_rebuild == 'clone' }}"
  become: true
  become_user: postgres
  register: __stack_pacemaker_clone

- name: Show what was decided
  ansible.builtin.debug:
    msg: "{{ __stack_pacemaker_clone.decision }}: {{ __stack_pacemaker_clone.reason }}"

- name: Lift what the old data have left behind
  ansible.builtin.include_tasks: lift.yml

- name: Record that the data is proven
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data: ready
      pgha-leaving:
    wait: "{{ stack_pacemaker_wait_seconds }}"

# After a copy that took hours, all that was written in these hours. The cluster does not wait for that.
- name: Let it replay what the copy has brought
  pgha.cluster.postgres_info:
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    port: "{{ postgresql_port }}"
    owner: postgres
  register: __stack_pacemaker_replaying
  until:
    - __stack_pacemaker_replaying.postgres.role != 'not answering'
    - __stack_pacemaker_replaying.postgres.problem != 'it replays its log'
  retries: 17280
  delay: 5
  when: not ansible_check_mode

- name: See it follow the primary
  ansible.builtin.include_tasks: joined.yml
