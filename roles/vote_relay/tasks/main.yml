---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [vote_relay_preflight, vote_relay_install, vote_relay_configure, vote_relay_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [vote_relay_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [vote_relay_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [vote_relay_service]
