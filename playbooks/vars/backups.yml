---
# SPDX-License-Identifier: GPL-3.0-or-later
# After tasks/find_primary.yml.
__pgha_backup_primary: >-
  {{ groups['pgha_database'] | map('extract', hostvars) | selectattr('__pgha_is_primary', 'defined') | selectattr('__pgha_is_primary')
  | map(attribute='inventory_hostname') | first }}
__pgha_is_node: "{{ inventory_hostname in pgha_topology.database }}"
