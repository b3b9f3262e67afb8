---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start the cluster
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: start
    public: false
