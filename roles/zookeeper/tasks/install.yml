---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install ZooKeeper
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __zookeeper_packages }}"

- name: Create the user pgha-zookeeper
  ansible.builtin.user:
    name: pgha-zookeeper
    system: true
    home: "{{ __zookeeper_data }}"
    create_home: false
    shell: /usr/sbin/nologin
  register: __zookeeper_user
