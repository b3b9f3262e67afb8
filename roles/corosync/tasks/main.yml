---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [corosync_preflight, corosync_install, corosync_configure, corosync_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [corosync_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [corosync_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [corosync_service]
