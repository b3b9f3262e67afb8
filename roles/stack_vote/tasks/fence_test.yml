---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Fence the standby and wait until it rejoins
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: fence_test
    public: false
