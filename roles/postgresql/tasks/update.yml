---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a node on which PostgreSQL is stopped, or restarts next. The packages must not start it (S2).
- name: Update PostgreSQL's packages
  ansible.builtin.import_tasks: ../../common/tasks/upgrade_packages.yml
  vars:
    __common_packages: "{{ __postgresql_packages }}"
