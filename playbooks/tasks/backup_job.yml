---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs pgha-backup with `__pgha_job.arguments` on the host `__pgha_job.host`, and shows its progress and result.
- name: Name the job
  ansible.builtin.set_fact:
    __pgha_job_token: "{{ now(utc=true).isoformat() }}"

- name: "Wait for pgha-backup {{ __pgha_job.arguments | first }}"
  pgha.cluster.pgbackrest_job:
    cluster: "{{ pgha_config.cluster_name }}"
    arguments: "{{ __pgha_job.arguments }}"
    token: "{{ __pgha_job_token }}"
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
