---
# SPDX-License-Identifier: GPL-3.0-or-later
# One database server. Leaves the service installed and not started, the disk prepared and not promoted, and the cluster
# manager running, on a new cluster without resources.
#
# The manager comes last. A running cluster looks for its disk on a server as soon as that is a member, and where nothing can
# answer it never starts the disk: a new machine under the name of a lost one would look healthy and never take over.
- name: Refuse to put the data of a running cluster on another disk
  ansible.builtin.assert:
    that: not (__stack_drbd_configured | bool) or (__stack_drbd_replicated | bool) != (__stack_drbd_shared | bool)
    fail_msg: >-
      This cluster runs on a {{ 'replicated' if __stack_drbd_replicated | bool else 'shared' }} disk, and pgha_storage says
      otherwise. Its data would not move with it: make a new cluster, and restore the data there.
    quiet: true

- name: Refuse to put another service in the place of the one that runs
  ansible.builtin.assert:
    that: not (__stack_drbd_configured | bool) or (__stack_drbd_runs_unit | bool) == (__stack_drbd_unit | bool)
    fail_msg: >-
      This cluster runs {{ 'a unit of systemd' if __stack_drbd_runs_unit | bool else 'PostgreSQL' }}, and pgha_service says
      otherwise. Make a new cluster for another service.
    quiet: true

- name: Know the packages of the cluster manager
  ansible.builtin.include_role:
    name: pgha.cluster.pacemaker
    tasks_from: preflight

# Between the start of corosync and its own nothing is installed: the cluster would wait for a member that says nothing.
- name: Install the cluster manager
  ansible.builtin.include_role:
    name: pgha.cluster.pacemaker
    tasks_from: install

- name: Give the server what the cluster runs there
  ansible.builtin.include_tasks: equip.yml

- name: Compare the disks of both servers
  ansible.builtin.include_tasks: compare.yml
  when: not (__stack_drbd_shared | bool or ansible_check_mode)

- name: Join the servers
  ansible.builtin.include_tasks: corosync.yml

- name: Start the cluster manager
  ansible.builtin.include_role:
    name: pgha.cluster.pacemaker
  vars:
    pacemaker_upholds: "{{ ['corosync-qdevice.service'] if __stack_drbd_topology.vote else [] }}"
    pacemaker_waits_for: "{{ __stack_drbd_waits_for }}"
    pacemaker_before_stop: "{{ __stack_drbd_before_stop }}"
