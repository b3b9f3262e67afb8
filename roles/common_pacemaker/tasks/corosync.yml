---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the corosync role, or the task file of it that `__common_pacemaker_corosync` names.
- name: Run the corosync role
  ansible.builtin.include_role:
    name: pgha.cluster.corosync
    tasks_from: "{{ __common_pacemaker_corosync | default('main') }}"
  vars:
    corosync_cluster_name: "{{ __common_pacemaker_input_cluster_name }}"
    corosync_nodes: "{{ __common_pacemaker_topology.nodes }}"
    corosync_key: "{{ pgha_secrets.corosync_key }}"
    corosync_qdevice: "{{ {'host': __common_pacemaker_topology.vote_address} if __common_pacemaker_topology.vote else {} }}"
    corosync_qdevice_delegate: "{{ __common_pacemaker_topology.vote or '' }}"
