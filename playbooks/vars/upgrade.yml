---
# SPDX-License-Identifier: GPL-3.0-or-later
# What upgrade.yml has decided. After an interruption, a node may have no order.
__pgha_upgrade: "{{ hostvars['localhost']['pgha_upgrade_order'] }}"
__pgha_upgrade_role: "{{ __pgha_upgrade.orders[inventory_hostname].role | default('') }}"
__pgha_upgrade_primary: "{{ __pgha_upgrade.orders | dict2items | selectattr('value.role', 'eq', 'primary') | map(attribute='key') | first }}"
__pgha_pauses: "{{ pgha_config.all_poolers | length > 0 and __pgha_upgrade_role == 'primary' }}"
