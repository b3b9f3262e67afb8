---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait for the standby
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: joined
    public: false
