---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_keepalived_peer: "{{ pgha_topology.database | difference([inventory_hostname]) | first }}"
__stack_keepalived_public: "{{ pgha_topology.hosts | items2dict(key_name='name', value_name='address') }}"
__stack_keepalived_run_directory: /run/pgha-agent

# The files through which pgha-agent controls keepalived, with their values at boot. With weight 3, the lowest read value is a
# fault and not just a low priority: a node that is neither primary nor streaming must not hold the read VIP.
__stack_keepalived_track_files:
  - {name: write, path: "{{ __stack_keepalived_run_directory }}/write", weight: 0, initial: 1}
  - {name: read, path: "{{ __stack_keepalived_run_directory }}/read", weight: 3, initial: -100}
