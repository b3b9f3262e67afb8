---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the old primary and the candidate at the same time, after the preconditions.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

# Asynchronous, so that both sides finish even if the controller is lost.
- name: Switch over
  pgha.cluster.crm_switchover:
    side: "{{ 'give' if inventory_hostname == pgha_switchover.primary else 'take' }}"
    primary: "{{ pgha_switchover.primary }}"
    standby: "{{ pgha_switchover.target }}"
    peer_host: "{{ pgha_topology.peers[__stack_pacemaker_peer] }}"
    port: "{{ postgresql_port }}"
    user: "{{ postgresql_rewind_user }}"
    password_file: "{{ postgresql_password_file }}"
    ca_file: "{{ postgresql_config_directory }}/pgha-ca.crt"
    mode: "{{ pgha_config.replication_mode }}"
    data_directory: "{{ postgresql_data_directory }}"
    bin_directory: "{{ postgresql_bin_directory }}"
    state_directory: "{{ __stack_pacemaker_state }}"
    addresses: "{{ __stack_pacemaker_primary_vips }}"
    poolers: "{{ pgha_config.all_poolers | default(pgha_config.poolers) }}"
  vars:
    __stack_pacemaker_peer: "{{ pgha_switchover.target if inventory_hostname == pgha_switchover.primary else pgha_switchover.primary }}"
  async: "{{ 0 if ansible_check_mode else 900 }}"
  poll: 3
  register: __stack_pacemaker_switched

- name: Show the duration of each phase
  ansible.builtin.debug:
    msg:
      - "{{ inventory_hostname }}: {{ __stack_pacemaker_switched.phases.items() | map('join', ' ') | join(' ms, ') }} ms"
  when: not ansible_check_mode

- name: Wait until the old primary streams from the new one
  ansible.builtin.include_tasks: wait_for_standby.yml
  vars:
    __stack_pacemaker_standby: "{{ pgha_switchover.primary }}"
