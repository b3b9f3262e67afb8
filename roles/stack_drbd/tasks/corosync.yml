---
# SPDX-License-Identifier: GPL-3.0-or-later
# All of the role, or one of its other task files.
- name: Let corosync join the servers
  ansible.builtin.include_role:
    name: pgha.cluster.corosync
    tasks_from: "{{ __stack_drbd_corosync | default('main') }}"
  vars:
    corosync_cluster_name: "{{ __stack_drbd_input_cluster_name }}"
    corosync_nodes: "{{ __stack_drbd_topology.nodes }}"
    corosync_key: "{{ pgha_secrets.corosync_key }}"
    corosync_qdevice: "{{ {'host': __stack_drbd_topology.vote_address} if __stack_drbd_topology.vote else {} }}"
    corosync_qdevice_delegate: "{{ __stack_drbd_topology.vote or '' }}"
