---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on all database nodes, after `deploy`. `pgha_data_plan` holds the action for each data directory.
- name: Take over a PostgreSQL that the operator has set up
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: stop_service
  when: pgha_data_plan.actions[inventory_hostname] != 'keep' and stack_pacemaker_discovered.postgres.role | default('none') != 'none'

- name: Initialize the data directory
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bootstrap.yml
  when: pgha_data_plan.actions[inventory_hostname] == 'initialise'

- name: Create an empty data directory on the other nodes
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: empty_pgdata.yml
  when: stack_pacemaker_discovered.postgres.role | default('none') == 'none' and pgha_data_plan.actions[inventory_hostname] != 'initialise'

- name: Allow only Pacemaker to start PostgreSQL
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: start_guard
    public: false

- name: Check the watchdogs
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: watchdog_wait
  when: pgha_config.watchdog | length > 0

- name: Install the resource agent on the primary
  pgha.cluster.place:
    programs: "{{ {__stack_pacemaker_agent: 'ocf.entry'} }}"
  when: __stack_pacemaker_promoted_here

- name: Begin the first term, on a new cluster or one of an earlier release
  pgha.cluster._node:
    call: migrations.first_term.begin
    with:
      new: "{{ __stack_pacemaker_first_primary }}"
  when: __stack_pacemaker_first_primary or __stack_pacemaker_promoted_here

- name: Configure the cluster
  pgha.cluster.crm_config:
    name: pgha
    config: "{{ lookup('ansible.builtin.template', 'cluster.crm.j2') }}"
    # The resource agent reads these on every call, and a restart would stop all nodes. They change when a node is added or removed,
    # when the replication mode changes, and with a new release of this collection.
    # upgrade.yml has already started PostgreSQL with its new paths.
    without_restart:
      postgresql: >-
        {{ ['node_list', 'rep_mode', 'pgctl', 'psql', 'pgdb', 'logfile', 'primary_conninfo_opt']
        + (['pgdata', 'config'] if pgha_new_paths | default(false) else []) }}
    # Any other change would cause a failover and leave the old primary to be rebuilt.
    keep_running: "{{ [] if 'restart' in pgha_config.accept else ['postgresql'] }}"
    # A new cluster has no transition to wait for. It starts PostgreSQL as soon as pgha-data is set below.
    wait: "{{ 0 if pgha_data_plan.first else stack_pacemaker_wait_seconds }}"
  register: __stack_pacemaker_cib
  run_once: true
  when: not (ansible_check_mode and __fencing_installed is changed)

- name: Show the actions that Pacemaker would take
  ansible.builtin.debug:
    msg: "{{ __stack_pacemaker_cib.lines | default(['Check mode does not install the fence agents, so the CIB changes cannot be simulated.']) }}"
  run_once: true
  when: ansible_check_mode and __stack_pacemaker_cib.lines | default('unknown') | length > 0

# Only now, when no action of the former resource agent can still be running.
- name: Remove the helpers of the former resource agent
  pgha.cluster._node:
    call: migrations.first_term.remove_former_helpers
  when: not pgha_data_plan.first

- name: Disable sbd if watchdog fencing is turned off
  ansible.builtin.include_role:
    name: pgha.cluster.sbd
    tasks_from: disable
  when: not pgha_config.watchdog and 'sbd' in (host_installed | default('sbd')).split()

- name: Apply the ping dampening
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: ping_dampening
  vars:
    __common_pacemaker_dampen_seconds: "{{ stack_pacemaker_timeouts.pacemaker.ping_dampen_seconds }}"
    __common_pacemaker_cib: "{{ __stack_pacemaker_cib }}"

- name: Remove the credentials of unused fence devices
  ansible.builtin.import_role:
    name: pgha.cluster.fencing
    tasks_from: remove_credentials
    public: false

# The fencing check compares pgha-hardware with the identity that the BMC reports, even while the node is down.
# pgha-data=ready lets Pacemaker start PostgreSQL on the first primary.
- name: Set the node attributes
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes: "{{ __stack_pacemaker_changed_attributes }}"
    wait: 0
  when: __stack_pacemaker_changed_attributes | length > 0

- name: Wait for the primary
  pgha.cluster._node:
    call: control.tasks.wait_for_primary
    with: {limits: "{{ pgha_limits }}"}
  register: __stack_pacemaker_started
  when:
    - not ansible_check_mode and pgha_data_plan.actions[inventory_hostname] != 'follow'
    - __stack_pacemaker_cib is changed or stack_pacemaker_discovered.crm.promoted | length != 1

- name: Create the cluster's database roles on the primary
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: users.yml
  when: inventory_hostname in ([__stack_pacemaker_started.primary] if __stack_pacemaker_started.primary is defined else stack_pacemaker_discovered.crm.promoted)

- name: Reload pending settings
  ansible.builtin.import_tasks: reload_pending.yml

- name: Clone the new standbys
  ansible.builtin.include_tasks: ../../common_node/tasks/rebuild.yml
  when: pgha_data_plan.actions[inventory_hostname] == 'clone'
