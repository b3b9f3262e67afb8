---
# SPDX-License-Identifier: GPL-3.0-or-later
# With one host down already, a reboot could cost the quorum. Any node can tell.
- name: Wait until every node and the witness vote
  pgha.cluster._node:
    call: control.tasks.wait_for_votes
    with:
      name: "{{ pgha_topology.database | first }}"
      manager: "{{ pgha_config.capabilities.manager }}"
  delegate_to: "{{ pgha_topology.database | first }}"
  when: pgha_config.restart in ['os_updates', 'reboot']
