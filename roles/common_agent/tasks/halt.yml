---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, for a restore. Afterwards neither has a term, as before the first deploy, so neither starts its data (S2).
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

# An interrupted run may have left it stopped.
- name: Start pgha-agent
  ansible.builtin.systemd_service:
    name: pgha-agent.service
    state: started

- name: Pause pgha-agent
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, pause]
  changed_when: true

- name: Wait for an automatic rejoin, and prevent another
  pgha.cluster.rejoin_hold:

- name: Stop PostgreSQL and pgha-agent
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
  loop: ["{{ __common_agent_unit }}", pgha-agent.service]

- name: Remove the term and the role
  ansible.builtin.file:
    path: /var/lib/pgha-agent/record.json
    state: absent

- name: Start pgha-agent without them
  ansible.builtin.systemd_service:
    name: pgha-agent.service
    state: started
