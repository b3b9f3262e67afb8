---
# SPDX-License-Identifier: GPL-3.0-or-later
# Pacemaker reads these only at startup. It is not restarted for them, because that would stop its resources.
- name: Set Pacemaker's environment
  ansible.builtin.lineinfile:
    path: "{{ __pacemaker_defaults }}"
    regexp: "^{{ __pacemaker_setting.key | ansible.builtin.regex_escape }}="
    line: "{{ __pacemaker_setting.key }}={{ __pacemaker_setting.value }}"
    mode: "0644"
  loop: "{{ pacemaker_environment | ansible.builtin.dict2items }}"
  loop_control:
    loop_var: __pacemaker_setting
  when: not (ansible_check_mode and __pacemaker_install is changed)
