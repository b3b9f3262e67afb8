---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the configuration and reload
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: reload
    public: false
