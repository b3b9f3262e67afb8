---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Promote the node
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: failover
    public: false
