---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Check that the platform is supported
  ansible.builtin.assert:
    that: __monitoring_exporters is defined
    fail_msg: "The monitoring role has no package list for {{ ansible_facts['distribution'] }}."
    quiet: true
