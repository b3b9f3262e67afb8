---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Reload pending settings
  ansible.builtin.import_tasks: ../../common/tasks/reload_pending.yml
  vars:
    __common_discovered: "{{ stack_pacemaker_discovered }}"
