---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends when this node is the synchronous standby, and so can take over.
- name: Wait while the standby catches up
  ansible.builtin.import_tasks: ../../common/tasks/catch_up.yml

- name: Wait for the standby
  ansible.builtin.include_tasks: wait_for_standby.yml
  vars:
    __common_agent_standby: "{{ inventory_hostname }}"
