---
# SPDX-License-Identifier: GPL-3.0-or-later
# patronictl exits with 0 after a refusal or a failure. With "status unknown" it has only stopped waiting, and the promotion may follow.
- name: Check that Patroni has accepted the request
  ansible.builtin.assert:
    that: __stack_patroni_failures | reject('search', 'status unknown') | length == 0
    fail_msg: >-
      Patroni did not promote the candidate: {{ __stack_patroni_failures | join(' ') }}.
      See journalctl -u patroni, and run the status playbook.
    quiet: true
  vars:
    __stack_patroni_failures: "{{ __stack_patroni_requested.stdout_lines | select('search', 'failed, details:') }}"
