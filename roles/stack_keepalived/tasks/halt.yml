---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stop the cluster
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: halt
    public: false
