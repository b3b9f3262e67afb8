---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [zookeeper_preflight, zookeeper_install, zookeeper_configure, zookeeper_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [zookeeper_install, zookeeper_configure, zookeeper_service]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  when: __zookeeper_deployed
  tags: [zookeeper_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  when: __zookeeper_deployed
  tags: [zookeeper_service]
