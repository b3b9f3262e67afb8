---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Prevent the package from running a server
  ansible.builtin.import_tasks: mask.yml
  when: __etcd_packages is not subset((host_installed | default('')).split())

- name: Install etcd
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __etcd_packages }}"

- name: Create the user pgha-etcd
  pgha.cluster.place:
    account: {name: pgha-etcd}
  register: __etcd_user
