---
# SPDX-License-Identifier: GPL-3.0-or-later
# Both database servers at once, after deploy. `pgha_data_plan` says what each data directory needs. Interrupted anywhere,
# the agent's record tells the next run how far it came.
- name: Stop what the distribution runs there
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: hand_over
  when: __stack_keepalived_action != 'keep' and stack_keepalived_discovered.postgres.running | default(false)

- name: Make the first data
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bootstrap.yml
  when: __stack_keepalived_action == 'initialise'

- name: Let only the agent start PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: start_guard

# A fencing check compares it with what the management controller says of itself, also while the server is down.
- name: Note the identity of the hardware
  pgha.cluster.agent_note:
    name: "{{ __stack_keepalived_server }}"
    attributes:
      pgha-hardware: "{{ __stack_keepalived_hardware }}"
  vars:
    __stack_keepalived_hardware: "{{ hostvars[__stack_keepalived_server].stack_keepalived_discovered.crm.hardware | default('') }}"
  loop: "{{ __stack_keepalived_topology.database }}"
  loop_control:
    loop_var: __stack_keepalived_server
  when: __stack_keepalived_hardware | length > 0

# Refused by an agent that knows of a reign.
- name: Begin the first reign
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, init]
  changed_when: true
  when: __stack_keepalived_begins and not ansible_check_mode

- name: See the primary take writes, and give the agent its database
  ansible.builtin.include_tasks: reign.yml
  when: __stack_keepalived_reigns

- name: Load what an earlier run has placed
  ansible.builtin.include_tasks: load.yml

- name: Clone what the cluster does not know yet
  ansible.builtin.include_tasks: clone.yml
  when: __stack_keepalived_action == 'clone'
