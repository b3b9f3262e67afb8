---
# SPDX-License-Identifier: GPL-3.0-or-later
# On a server where PostgreSQL does not run. The packages must start nothing (S2).
- name: Update PostgreSQL's packages
  ansible.builtin.import_tasks: ../../common/tasks/upgrade_packages.yml
  vars:
    __common_packages: "{{ __postgresql_packages }}"
