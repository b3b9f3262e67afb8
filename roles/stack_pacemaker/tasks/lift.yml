---
# SPDX-License-Identifier: GPL-3.0-or-later
# The agent's guard against an old primary's data. Only now is the directory proven to be a standby's, or a person has decided.
# Only where PostgreSQL is kept down: a standby that runs may be promoted at any moment, and would be a primary without its guard.
- name: Lift the guard of the resource agent
  ansible.builtin.file:
    path: "{{ __stack_pacemaker_state }}/PGSQL.lock"
    state: absent

# Of three servers and more, the agent bans one whose data went further than those of the new primary.
- name: Lift the ban of the resource agent
  ansible.builtin.command:
    argv: [crm_resource, --clear, --resource, postgresql, --node, "{{ inventory_hostname }}"]
  register: __stack_pacemaker_unbanned
  changed_when: "'Removing' in __stack_pacemaker_unbanned.stdout ~ __stack_pacemaker_unbanned.stderr"

- name: Forget the failures that the old data caused
  pgha.cluster.crm_resource:
    name: postgresql
    node: "{{ inventory_hostname }}"
    state: cleaned
    wait: "{{ stack_pacemaker_wait_seconds }}"
