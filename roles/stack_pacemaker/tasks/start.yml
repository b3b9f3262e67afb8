---
# SPDX-License-Identifier: GPL-3.0-or-later
# All database servers at once, after deploy. `pgha_data_plan` says what each data directory needs.
- name: Stop what the distribution runs there
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: hand_over
  when: pgha_data_plan.actions[inventory_hostname] != 'keep' and stack_pacemaker_discovered.postgres.running | default(false)

- name: Make the first data
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bootstrap.yml
  when: pgha_data_plan.actions[inventory_hostname] == 'initialise'

- name: Give the other servers a bare data directory
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bare.yml
  when: stack_pacemaker_discovered.postgres.role | default('none') == 'none'

- name: Let only the cluster start PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: start_guard

- name: Configure the cluster
  pgha.cluster.crm_config:
    name: pgha
    config: "{{ lookup('ansible.builtin.template', 'cluster.crm.j2') }}"
    # The agent asks for these each time, and a restart would stop all servers: one comes or goes, commits wait from now on, or
    # a newer release of this collection calls another program or connects standbys in another way.
    without_restart: {postgresql: [node_list, rep_mode, pgctl, psql, pgdb, logfile, primary_conninfo_opt]}
    # Anything else would let the standby take over, and leave the old primary to be rebuilt.
    keep_running: "{{ [] if 'restart' in __stack_pacemaker_input_accept else ['postgresql'] }}"
    # A new cluster has nothing to come to rest from, and may begin with PostgreSQL as soon as it is told below that the data is there.
    wait: "{{ 0 if pgha_data_plan.first else stack_pacemaker_wait_seconds }}"
  register: __stack_pacemaker_configured
  run_once: true
  when: not (ansible_check_mode and __fencing_installed is changed)

- name: Show what the cluster would do
  ansible.builtin.debug:
    msg: "{{ __stack_pacemaker_configured.lines | default('A check installs no fence agent, and without it the cluster cannot be asked.') }}"
  run_once: true
  when: ansible_check_mode and __stack_pacemaker_configured.lines | default('unknown') | length > 0

# The ping agent hands its dampening to pacemaker-attrd only when it starts.
- name: Put the dampening of the connectivity attribute in effect
  ansible.builtin.command:
    argv: [attrd_updater, --name, connectivity, --update-delay, --delay, "{{ stack_pacemaker_timeouts.pacemaker.ping_dampen_seconds }}s"]
  changed_when: __stack_pacemaker_configured is changed
  run_once: true
  when: __stack_pacemaker_input_ping_targets | length > 0 and not pgha_data_plan.first and not ansible_check_mode

- name: Forget the fence devices that it has no more
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    tasks_from: forget

# The identity of the hardware is for a fencing check, which compares it with what the management controller says of itself, also while the
# server is down. That its data is ready lets the cluster start PostgreSQL on the server that it begins with.
- name: Record what the cluster has to know of the server
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes: "{{ __stack_pacemaker_news }}"
    wait: 0
  when: __stack_pacemaker_news | length > 0

- name: See one server promoted
  ansible.builtin.include_tasks: promoted.yml
  when: not ansible_check_mode and (__stack_pacemaker_configured is changed or stack_pacemaker_discovered.crm.promoted | length != 1)

- name: Make the roles of the cluster on the primary
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: users.yml
  when: inventory_hostname in (__stack_pacemaker_crm.promoted | default(stack_pacemaker_discovered.crm.promoted))

- name: Load what an earlier run has placed
  ansible.builtin.include_tasks: load.yml

- name: Clone what the cluster does not know yet
  ansible.builtin.include_tasks: clone.yml
  when: pgha_data_plan.actions[inventory_hostname] == 'clone'
