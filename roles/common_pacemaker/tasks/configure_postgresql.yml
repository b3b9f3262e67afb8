---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on each database node, after the preconditions. PostgreSQL validates the settings before they are installed, only changed
# files are written, and nothing is restarted.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Write the PostgreSQL settings and pg_hba.conf
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: configure
  vars:
    # The precondition check has found a data directory.
    __postgresql_deployed: true

- name: Reload the changed files
  ansible.builtin.meta: flush_handlers
