---
# SPDX-License-Identifier: GPL-3.0-or-later
# Internal: a deploy without the final status.
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml
  vars:
    __pgha_is_deploy: true

- name: Set up the hosts
  ansible.builtin.import_playbook: set_up.yml
