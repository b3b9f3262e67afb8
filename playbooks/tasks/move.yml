---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the primary: runs the step `__pgha_move_state` of a logical move, or with `__pgha_move_plan` only checks it.
- name: "Wait until the move is {{ __pgha_move_state }}"
  pgha.cluster._node:
    call: move.calls.advance
    with:
      state: "{{ __pgha_move_state }}"
      own: "{{ __pgha_move_own }}"
      peer: "{{ __pgha_move_peer }}"
      password: "{{ __pgha_move_password }}"
      accept: "{{ pgha_config.accept }}"
      target: "{{ pgha_config.target if __pgha_move_state in ['compared', 'promoted'] else '' }}"
      status: "{{ hostvars['localhost'].pgha_status.report | default({}) }}"
      proof: "{{ __pgha_move_proof | default('') }}"
  become: true
  become_user: postgres
  check_mode: "{{ ansible_check_mode or __pgha_move_plan | default(false) }}"
  register: __pgha_moved

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __pgha_moved.lines }}"
  when: __pgha_moved.lines | length > 0
