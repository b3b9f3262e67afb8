---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [etcd_preflight, etcd_install, etcd_configure, etcd_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [etcd_install, etcd_configure, etcd_service]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  when: __etcd_deployed
  tags: [etcd_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [etcd_service]
