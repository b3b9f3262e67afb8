---
# SPDX-License-Identifier: GPL-3.0-or-later
# It outlives the playbook, so that the pools do not stay paused if the old primary dies.
- name: Resume PgBouncer in any case once the candidate is promoted
  pgha.cluster.pooler_pause:
    poolers: "{{ __common_poolers }}"
    port: "{{ postgresql_port | default(5432) }}"
  async: 1000
  poll: 0
  changed_when: false
  when: inventory_hostname == pgha_switchover.target and __common_poolers | length > 0 and not ansible_check_mode
