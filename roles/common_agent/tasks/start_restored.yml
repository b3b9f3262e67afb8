---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, after `halt`. `pgha_restored` is true on the one with the restored data.
- name: Load the PostgreSQL variables
  ansible.builtin.import_tasks: postgresql_vars.yml

- name: Read the term
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, status, --json]
  register: __common_agent_term
  changed_when: false
  # A just-started agent has no status yet.
  until: __common_agent_term is success
  retries: 10
  delay: 1

- name: Begin the first term
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, init]
  changed_when: true
  when: pgha_restored and (__common_agent_term.stdout | from_json).reign == 0

- name: Resume pgha-agent
  ansible.builtin.command:
    argv: [/usr/bin/pgha-agent, resume]
  changed_when: true

- name: Wait for the primary and create the database roles
  ansible.builtin.include_tasks: wait_for_primary.yml
  when: pgha_restored
