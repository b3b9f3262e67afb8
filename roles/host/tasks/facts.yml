---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: sets the facts that the other roles read, and changes nothing.
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Collect the facts for the other roles
  ansible.builtin.import_tasks: collect.yml
