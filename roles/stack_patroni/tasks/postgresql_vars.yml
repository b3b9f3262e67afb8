---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: preflight
    public: true
