---
# SPDX-License-Identifier: GPL-3.0-or-later
# Applies startup-only settings on one node that runs no resources. In check mode its resources are still running.
#
# Before any file is written: a node that reboots would read a configuration that the others have not applied.
- name: Check that the running cluster can apply the configuration
  pgha.cluster._node:
    call: pacemaker.corosync_config.apply
    with:
      content: "{{ __corosync_file.content }}"
      node: "{{ inventory_hostname }}"
  check_mode: true
  changed_when: false
  when: not ansible_check_mode

- name: Write corosync.conf
  pgha.cluster.place:
    files: ["{{ __corosync_file }}"]

- name: Restart Corosync to apply startup-only settings
  pgha.cluster._node:
    call: pacemaker.corosync_config.apply
    with:
      content: "{{ __corosync_file.content }}"
      node: "{{ inventory_hostname }}"
      restart_files: [/etc/default/sbd]
      wait: "{{ corosync_wait }}"
  when: not ansible_check_mode
