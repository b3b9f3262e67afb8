---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [vote_host_preflight, vote_host_install, vote_host_configure, vote_host_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [vote_host_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [vote_host_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [vote_host_service]
