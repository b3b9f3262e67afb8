---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, after the preconditions. The agents perform the switchover, so it completes even if the controller is lost.
- name: Switch over
  ansible.builtin.command:
    # It starts with a checkpoint, which may take minutes. Clients are not blocked during that.
    argv: [/usr/bin/pgha-agent, switchover, --timeout, "900"]
  register: __common_agent_switched
  changed_when: true
  when: inventory_hostname == pgha_switchover.primary and not ansible_check_mode

- name: Show the duration of each phase
  ansible.builtin.debug:
    msg: "{{ __common_agent_switched.stdout_lines }}"
  when: __common_agent_switched is not skipped

- name: Wait until the old primary streams from the new one
  ansible.builtin.include_tasks: wait_for_standby.yml
  vars:
    __common_agent_standby: "{{ pgha_switchover.primary }}"
