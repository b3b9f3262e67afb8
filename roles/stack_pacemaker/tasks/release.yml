---
# SPDX-License-Identifier: GPL-3.0-or-later
# The primary, before `pgha_target` leaves. Its data is no longer proven from here on: whatever happens next, no server
# starts PostgreSQL there as a part of this cluster (S2), and the status tells what was begun.
- name: Take PostgreSQL on the server out of the cluster
  pgha.cluster.crm_node:
    name: "{{ __stack_pacemaker_input_target }}"
    attributes:
      pgha-data:
      pgha-leaving: "begun"
    wait: "{{ stack_pacemaker_wait_seconds }}"
