---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml
