---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse to remove a node
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: refuse_removal
    public: false
