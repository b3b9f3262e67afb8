---
# SPDX-License-Identifier: GPL-3.0-or-later
# One database server. Leaves PostgreSQL installed and not started, and the cluster manager running without resources.
#
# The manager comes first: servers that see each other for the first time take 20 seconds to agree on who leads, and
# PostgreSQL is configured in the meantime. A running cluster looks for its resources on a server as soon as that is a member, and
# fences one on which nothing can answer: a server that joins gets what they need before.
#
# A new machine may have the name of a lost one, whose data the cluster knows: it would start PostgreSQL there without any.
- name: Forget the data of a server whose place another one takes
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

- name: Give a server that joins what the cluster looks for there
  ansible.builtin.include_tasks: join.yml
  when: inventory_hostname in pgha_data_plan.joining

- name: Lengthen the timeouts of replication before those of Corosync
  ansible.builtin.include_tasks: lengthen.yml
  when: stack_pacemaker_discovered.crm.cluster_running | default(false)

- name: Join the servers
  ansible.builtin.include_tasks: corosync.yml

- name: Start the cluster manager
  ansible.builtin.include_role:
    name: pgha.cluster.pacemaker
  vars:
    pacemaker_upholds: "{{ ['corosync-qdevice.service'] if __stack_pacemaker_topology.vote else [] }}"
    pacemaker_before_stop: "{{ __stack_pacemaker_before_stop }}"

- name: Give the other servers what the cluster runs there
  ansible.builtin.include_tasks: equip.yml
  when: inventory_hostname not in pgha_data_plan.joining

- name: Set the timeouts of replication
  ansible.builtin.import_tasks: conninfo.yml
