---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [pacemaker_preflight, pacemaker_install, pacemaker_configure, pacemaker_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [pacemaker_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [pacemaker_configure]

- name: Start the services
  ansible.builtin.import_tasks: service.yml
  tags: [pacemaker_service]
