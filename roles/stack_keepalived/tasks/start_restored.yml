---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start the restored primary
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: start_restored
    public: false
