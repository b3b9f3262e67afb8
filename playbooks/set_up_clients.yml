---
# SPDX-License-Identifier: GPL-3.0-or-later
# Internal: the part of deploy.yml that serves the application. Do not run it alone.
- name: Set up the application's roles and databases
  ansible.builtin.import_playbook: private/_application.yml

- name: Set up the proxies
  ansible.builtin.import_playbook: private/_proxies.yml
