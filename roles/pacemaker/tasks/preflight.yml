---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Refuse a platform that this role does not know
  ansible.builtin.assert:
    that: __pacemaker_packages is defined
    fail_msg: "This role knows no packages for {{ ansible_facts['distribution'] }}."
    quiet: true
