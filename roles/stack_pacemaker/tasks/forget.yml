---
# SPDX-License-Identifier: GPL-3.0-or-later
# The servers that stay, when no configuration names `pgha_leaving` any more. That the cluster knows it comes last: until
# then a run that was interrupted can be run again.
- name: Drop the slot that keeps log for the server
  community.postgresql.postgresql_slot:
    name: "{{ pgha_leaving_slot }}"
    state: absent
    login_unix_socket: /var/run/postgresql
    login_port: "{{ postgresql_port }}"
    login_db: postgres
  become: true
  become_user: postgres
  environment:
    PGOPTIONS: "{{ postgresql_version | default('') | pgha.cluster.session_options }}"
  when: stack_pacemaker_discovered.postgres.running | default(false)

- name: Forget the server
  pgha.cluster.crm_node:
    name: "{{ pgha_leaving }}"
    state: absent
    wait: "{{ stack_pacemaker_wait_seconds }}"
  run_once: true

- name: Say where its data is, and what is left to do
  ansible.builtin.debug:
    msg:
      - "{{ pgha_leaving }} has left the cluster. Its data stays on it, in {{ postgresql_data_directory }}."
      - "Next: take {{ pgha_leaving }} out of the inventory."
  run_once: true
