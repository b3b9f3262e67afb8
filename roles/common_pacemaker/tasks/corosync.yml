---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the corosync role, or the task file of it that `__common_pacemaker_corosync` names.
- name: Run the corosync role
  ansible.builtin.include_role:
    name: pgha.cluster.corosync
    tasks_from: "{{ __common_pacemaker_corosync | default('main') }}"
  vars:
    corosync_cluster_name: "{{ pgha_config.cluster_name }}"
    corosync_nodes: "{{ pgha_config.corosync_nodes }}"
    corosync_timeouts: "{{ pgha_timeouts.corosync }}"
    corosync_key: "{{ pgha_secrets.corosync_key }}"
    corosync_qdevice: "{{ {'host': pgha_topology.vote_address} if pgha_topology.vote else {} }}"
    corosync_qdevice_delegate: "{{ pgha_topology.vote or '' }}"
