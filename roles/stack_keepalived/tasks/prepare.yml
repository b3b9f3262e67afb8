---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Prepare the host
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: prepare
    public: false
