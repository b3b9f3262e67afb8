---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Switch over
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: switchover
    public: false
