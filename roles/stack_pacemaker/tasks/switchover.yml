---
# SPDX-License-Identifier: GPL-3.0-or-later
# The two servers of a switchover, judged before, at the same time.
- name: Know where PostgreSQL's files stand on this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

# Detached: both halves finish when this controller or the way to it is lost.
- name: Hand over
  pgha.cluster.crm_switchover:
    side: "{{ 'give' if inventory_hostname == pgha_switchover.primary else 'take' }}"
    primary: "{{ pgha_switchover.primary }}"
    standby: "{{ pgha_switchover.target }}"
    peer_host: "{{ __stack_pacemaker_topology.peers[__stack_pacemaker_peer] }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_rewind_user }}"
    password_file: "{{ postgresql_password_file }}"
    ca_file: "{{ postgresql_config_directory }}/pgha-ca.crt"
    mode: "{{ __stack_pacemaker_input_replication_mode }}"
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    state_directory: "{{ __stack_pacemaker_state }}"
    addresses: "{{ __stack_pacemaker_moving }}"
    poolers: "{{ __stack_pacemaker_input_poolers }}"
    slots: "{{ __stack_pacemaker_topology.slots | dict2items | rejectattr('key', 'eq', pgha_switchover.target) | map(attribute='value') }}"
  vars:
    __stack_pacemaker_peer: "{{ pgha_switchover.target if inventory_hostname == pgha_switchover.primary else pgha_switchover.primary }}"
  async: "{{ 0 if ansible_check_mode else 900 }}"
  poll: 3
  register: __stack_pacemaker_switched

- name: Show what the pause consisted of, in milliseconds
  ansible.builtin.debug:
    msg: "{{ __stack_pacemaker_switched.phases }}"

- name: See the old primary follow the new one
  ansible.builtin.include_tasks: followed.yml
  vars:
    __stack_pacemaker_follower: "{{ pgha_switchover.primary }}"
