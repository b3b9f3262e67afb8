---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Rebuild the standby
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: rebuild_standby
    public: false
