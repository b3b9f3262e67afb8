---
# SPDX-License-Identifier: GPL-3.0-or-later
# After _plan_promotion.yml.
# A logical copy needs none of these steps.
__pgha_promotion: "{{ {'complete': true, 'node': ''} if pgha_config.move else hostvars['localhost']['pgha_promotion'] }}"
pgha_restored: "{{ inventory_hostname == __pgha_promotion.node }}"
__pgha_nothing_to_do: "{{ ansible_check_mode or __pgha_promotion.complete }}"
__pgha_away: "{{ inventory_hostname in groups['pgha_database'] and inventory_hostname not in __pgha_promotion.reached }}"
__pgha_control_data: >-
  {{ lookup('ansible.builtin.file', pgha_config.source_control_data | expanduser | realpath) if pgha_config.source_control_data else '' }}
