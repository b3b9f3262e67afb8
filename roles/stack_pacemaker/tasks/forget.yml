---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the remaining nodes, once no configuration names `pgha_leaving`. The node is deleted from the CIB last, so that an
# interrupted run can be repeated.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Drop the replication slot of the removed node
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

- name: Delete the node from the CIB
  pgha.cluster.crm_node:
    name: "{{ pgha_leaving }}"
    state: absent
    wait: "{{ stack_pacemaker_wait_seconds }}"
  run_once: true

- name: Show the next step
  ansible.builtin.debug:
    msg:
      - "{{ pgha_leaving }} has left the cluster. Its data is kept on it, in {{ postgresql_data_directory }}."
      - "Next: remove {{ pgha_leaving }} from the inventory."
  run_once: true
