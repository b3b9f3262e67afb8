---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [monitoring_preflight, monitoring_install, monitoring_configure, monitoring_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [monitoring_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  # In check mode before the installation, the user prometheus does not exist.
  when: not (ansible_check_mode and __monitoring_missing)
  tags: [monitoring_configure]

- name: Start the services
  ansible.builtin.import_tasks: service.yml
  when: not (ansible_check_mode and __monitoring_missing)
  tags: [monitoring_service]
