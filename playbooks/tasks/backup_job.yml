---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs pgha-backup for `__pgha_job_stanza` with `__pgha_job.arguments` on the host `__pgha_job.host`, and shows its progress and result.
# With `__pgha_job_reads`, check mode runs its checks.
- name: "Wait for pgha-backup {{ __pgha_job.arguments | first }}"
  pgha.cluster._node:
    call: backup.calls.run_job
    with:
      stanza: "{{ __pgha_job_stanza }}"
      arguments: "{{ __pgha_job.arguments + (['--check'] if ansible_check_mode else []) }}"
      job: "{{ now(utc=true).isoformat() }}"
  check_mode: "{{ ansible_check_mode and not __pgha_job_reads | default(false) }}"
  register: __pgha_job_result
  when: inventory_hostname == __pgha_job.host

- name: Show the result
  ansible.builtin.debug:
    msg: "{{ __pgha_job_result.lines }}"
  when: inventory_hostname == __pgha_job.host
