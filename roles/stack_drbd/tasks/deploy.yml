---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs one database node. On a new cluster, the service is left stopped, the disk prepared but not promoted, and Pacemaker runs
# without resources.
#
# Pacemaker starts last. A running cluster probes the disk on a node as soon as it joins, and never starts it there if the probe
# cannot run: a replacement node would look healthy and never take over.
- name: Check that the storage type is unchanged
  ansible.builtin.assert:
    that: not (__stack_drbd_configured | bool) or (__stack_drbd_replicated | bool) != (__stack_drbd_shared | bool)
    fail_msg: >-
      This cluster runs on a {{ 'replicated' if __stack_drbd_replicated | bool else 'shared' }} disk, which does not match
      pgha_storage. A deploy cannot move the data. Create a new cluster and restore the data there.
    quiet: true

- name: Check that the service type is unchanged
  ansible.builtin.assert:
    that: not (__stack_drbd_configured | bool) or (__stack_drbd_runs_unit | bool) == (__stack_drbd_unit | bool)
    fail_msg: >-
      This cluster runs {{ 'a systemd unit' if __stack_drbd_runs_unit | bool else 'PostgreSQL' }}, which does not match
      pgha_service. Create a new cluster for a different service.
    quiet: true

- name: Load the package list of Pacemaker
  ansible.builtin.import_role:
    name: pgha.cluster.pacemaker
    tasks_from: preflight
    public: false

# Nothing may be installed between the starts of Corosync and Pacemaker, because the cluster would wait for the unresponsive member.
- name: Install Pacemaker
  ansible.builtin.import_role:
    name: pgha.cluster.pacemaker
    tasks_from: install
    public: false

- name: Install the cluster resources
  ansible.builtin.import_tasks: install_resources.yml

- name: Compare the disks of both nodes
  ansible.builtin.include_tasks: compare_disks.yml
  when: not (__stack_drbd_shared | bool or ansible_check_mode)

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
    pacemaker_waits_for: "{{ __stack_drbd_waits_for }}"
    pacemaker_before_stop: "{{ __stack_drbd_before_stop }}"
