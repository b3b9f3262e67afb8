---
# SPDX-License-Identifier: GPL-3.0-or-later
# Services are not started at installation: the package would start its default one-node cluster.
- name: Install Corosync
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __corosync_wanted }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __corosync_install:
      changed: "{{ __common_install is changed }}"

- name: Remove corosync-qdevice if there is no witness
  ansible.builtin.import_tasks: ../../common/tasks/remove_packages.yml
  vars:
    __common_packages: "{{ __corosync_qdevice_packages }}"
  when:
    - not (__corosync_has_qdevice | bool)
    - host_installed is not defined or __corosync_qdevice_packages | intersect(host_installed.split()) | length > 0

- name: Move the state of the package's default cluster aside
  pgha.cluster._node:
    call: corosync.leftover.move_aside
  register: __corosync_left
