---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [keepalived_preflight, keepalived_install, keepalived_configure, keepalived_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [keepalived_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [keepalived_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [keepalived_service]
