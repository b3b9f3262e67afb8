---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes this node a standby of the cluster's primary. Needs the facts of `discover`.
- name: Stop following the other site
  pgha.cluster._node:
    call: site.calls.manage
  when: lookup('ansible.builtin.vars', 'stack_' ~ pgha_config.stack ~ '_discovered').vitals.site.phase | default('managed') not in ['managed', 'promoted']

- name: Rebuild the standby
  ansible.builtin.include_role:
    name: pgha.cluster.common_node
    tasks_from: rebuild
