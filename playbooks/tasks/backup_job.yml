---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs pgha-backup for `__pgha_job_stanza` with `__pgha_job.arguments` on the host `__pgha_job.host`, and shows its progress and result.
# With `__pgha_job_reads`, check mode runs its checks.
- name: Name the job
  ansible.builtin.set_fact:
    __pgha_job_token: "{{ now(utc=true).isoformat() }}"

- name: "Wait for pgha-backup {{ __pgha_job.arguments | first }}"
  pgha.cluster.pgbackrest_job:
    cluster: "{{ __pgha_job_stanza }}"
    arguments: "{{ __pgha_job.arguments + (['--check'] if ansible_check_mode else []) }}"
    token: "{{ __pgha_job_token }}"
  check_mode: "{{ ansible_check_mode and not __pgha_job_reads | default(false) }}"
  register: __pgha_job_result
  # A failure has no such key.
  until: __pgha_job_result.finished | default(true)
  # Ten seconds each.
  retries: 100000
  delay: 0
  when: inventory_hostname == __pgha_job.host

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __pgha_job_result.lines }}"
  when: inventory_hostname == __pgha_job.host
