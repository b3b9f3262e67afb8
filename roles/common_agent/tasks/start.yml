---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all database nodes, after `deploy`. `pgha_data_plan` holds the action for each data directory. After an interruption,
# the state file of pgha-agent shows the next run where to continue.
- name: Take over a PostgreSQL that the operator has set up
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: stop_service
  when: __common_agent_action != 'keep' and __common_agent_discovered.postgres.role | default('none') != 'none'

- name: Initialize the data directory
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bootstrap.yml
  when: __common_agent_action == 'initialise'

- name: Allow only pgha-agent to start PostgreSQL
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: start_guard
    public: false

# The fencing check compares it with the identity that the BMC reports, even while the node is down.
- name: Record the hardware identity
  pgha.cluster._node:
    call: agent.control.deploy.note
    with:
      name: "{{ __common_agent_server }}"
      attributes:
        pgha-hardware: "{{ __common_agent_hardware }}"
  vars:
    __common_agent_hardware: >-
      {{ hostvars[__common_agent_server]['stack_' ~ pgha_config.stack ~ '_discovered'].crm.report.agent.hardware | default('') }}
  loop: "{{ pgha_topology.database }}"
  loop_control:
    loop_var: __common_agent_server
  when: __common_agent_hardware | length > 0

# Refused if pgha-agent already has a term.
- name: Begin the first term
  pgha.cluster._node:
    call: control.tasks.begin_first_term
  when: __common_agent_first_primary and not ansible_check_mode

# If this deploy has let PostgreSQL start again, any node may become the primary.
- name: Wait for the primary of a cluster that was down
  pgha.cluster._node:
    call: agent.control.deploy.look_for_primary
    # Without one, the next task waits for the node that held the term, and says why that fails.
    with: {name: "{{ inventory_hostname }}", seconds: 90}
  register: __common_agent_recovered
  when: __common_agent_was_down and not ansible_check_mode

- name: Wait for the primary and create the database roles
  ansible.builtin.include_tasks: wait_for_primary.yml
  when: __common_agent_is_primary

- name: Reload pending settings
  ansible.builtin.import_tasks: ../../common/tasks/reload_pending.yml
  vars:
    __common_discovered: "{{ __common_agent_discovered }}"

- name: Clone the new standby
  ansible.builtin.include_tasks: ../../common_node/tasks/rebuild.yml
  when: __common_agent_action == 'clone'
