---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. On a new cluster, PostgreSQL is left stopped and Pacemaker runs without resources.
#
# Pacemaker starts first: new nodes take 20 seconds to elect a DC, and PostgreSQL is configured meanwhile. A running cluster, however,
# probes its resources on a node as soon as it joins, and fences it if the probes cannot run. So a joining node gets its resources first.
- name: Load the PostgreSQL version and paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

# A replacement node may have the name of a lost one whose data is marked as ready. Pacemaker would start PostgreSQL there without data.
- name: Clear the pgha-data attribute of a replaced node
  pgha.cluster.crm_node:
    name: "{{ __stack_pacemaker_joining }}"
    attributes:
      pgha-data:
    wait: "{{ stack_pacemaker_wait_seconds }}"
  loop: "{{ pgha_data_plan.joining }}"
  loop_control:
    loop_var: __stack_pacemaker_joining
  when:
    - stack_pacemaker_discovered.crm.dc == inventory_hostname
    - stack_pacemaker_discovered.crm.node_attributes[__stack_pacemaker_joining]['pgha-data'] is defined

- name: Prepare a joining node for the resource probes
  ansible.builtin.include_tasks: prepare_joining_node.yml
  when: inventory_hostname in pgha_data_plan.joining

- name: Raise the replication timeouts before those of Corosync
  ansible.builtin.include_tasks: raise_replication_timeouts.yml
  when: stack_pacemaker_discovered.crm.cluster_running | default(false)

- name: Set up watchdog fencing
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: watchdog
  when: pgha_config.watchdog | length > 0

- name: Set up Corosync
  ansible.builtin.import_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: corosync
    public: false

- name: Set up Pacemaker
  ansible.builtin.include_role:
    name: pgha.cluster.pacemaker
  vars:
    pacemaker_upholds: "{{ ['corosync-qdevice.service'] if pgha_topology.vote else [] }}"
    pacemaker_with_guard: true
    pacemaker_before_stop: "{{ __stack_pacemaker_before_stop }}"

- name: Install the cluster resources on the other nodes
  ansible.builtin.include_tasks: install_resources.yml
  when: inventory_hostname not in pgha_data_plan.joining

- name: Set the replication timeouts
  ansible.builtin.import_tasks: replication_timeouts.yml
