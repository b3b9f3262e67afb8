---
# SPDX-License-Identifier: GPL-3.0-or-later
# PGSQL.lock keeps an old primary from starting. Remove it only after the data is verified or the operator has forced a failover, and
# only while PostgreSQL is kept stopped: a running standby can be promoted at any time, and would be a primary without the lock.
- name: Remove PGSQL.lock
  ansible.builtin.file:
    path: "{{ __stack_pacemaker_state }}/PGSQL.lock"
    state: absent

# With three or more nodes, the resource agent of release 0.2.0 bans a node whose WAL is ahead of the new primary's. A deploy keeps that ban.
- name: Clear the ban of the resource agent
  ansible.builtin.command:
    argv: [crm_resource, --clear, --resource, postgresql, --node, "{{ inventory_hostname }}"]
  register: __stack_pacemaker_unbanned
  changed_when: "'Removing' in __stack_pacemaker_unbanned.stdout ~ __stack_pacemaker_unbanned.stderr"

- name: Clear the resource failures
  pgha.cluster.crm_resource:
    name: postgresql
    node: "{{ inventory_hostname }}"
    state: cleaned
    wait: "{{ stack_pacemaker_wait_seconds }}"
