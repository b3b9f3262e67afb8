---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads the PostgreSQL paths of this platform and the settings that pgha-agent requires.
- name: Load the PostgreSQL settings that pgha-agent requires
  ansible.builtin.import_role:
    name: pgha.cluster.failover_agent
    tasks_from: postgresql
    public: false

- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: preflight
    public: true
