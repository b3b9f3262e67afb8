---
# SPDX-License-Identifier: GPL-3.0-or-later
# Nothing starts by being installed: the package would begin with a cluster of its own.
- name: Install corosync
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __corosync_wanted }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __corosync_install:
      changed: "{{ __common_install is changed }}"

- name: Remove the device daemon of a cluster without vote host
  ansible.builtin.import_tasks: ../../common/tasks/remove_packages.yml
  vars:
    __common_packages: "{{ __corosync_qdevice_packages }}"
  when: not (__corosync_has_qdevice | bool)

- name: Move away what the package's own cluster left
  pgha.cluster.corosync_leftover:
  register: __corosync_left
