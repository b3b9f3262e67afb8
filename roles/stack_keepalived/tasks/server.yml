---
# SPDX-License-Identifier: GPL-3.0-or-later
# Public entry point: `deploy` without keepalived.
- name: Install PostgreSQL and pgha-agent
  ansible.builtin.include_role:
    name: pgha.cluster.common_agent
