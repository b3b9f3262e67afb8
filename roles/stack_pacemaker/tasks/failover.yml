---
# SPDX-License-Identifier: GPL-3.0-or-later
# One server, judged before. The agent keeps a primary that did not stop in order from starting, because another one may
# have gone on in the meantime; that no other has is what was proven.
#
# The check was a while ago, and a standby that has every commit may have been promoted since: what it has acknowledged must not
# be given up.
- name: Look whether anybody is primary by now
  pgha.cluster.crm_info:
  register: __stack_pacemaker_now

- name: Refuse to take over from a server that is
  ansible.builtin.assert:
    that: __stack_pacemaker_now.promoted | length == 0
    fail_msg: "{{ __stack_pacemaker_now.promoted | join(', ') }} has become primary meanwhile: there is nothing to fail over from."

# From here on nobody else is promoted.
- name: Record that the server has the data to go on with, whatever a lost one may remember
  pgha.cluster.crm_claim:
    node: "{{ inventory_hostname }}"

# No other server can contradict that now. pgha-guard cannot know it, and where commits wait for nobody it never vouches for a
# server that is alone: the cluster would promote nobody.
- name: Vouch for what is recorded of it
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-current: "yes"
    lifetime: reboot
    wait: 0

- name: Let PostgreSQL end its recovery
  ansible.builtin.include_tasks: recover.yml
  when: stack_pacemaker_discovered.postgres.role in ['stopped', 'not answering']

- name: Let the cluster start PostgreSQL there
  pgha.cluster.crm_node:
    name: "{{ inventory_hostname }}"
    attributes:
      pgha-data: ready
    wait: 0

- name: Let it try again where it had given up
  pgha.cluster.crm_resource:
    name: postgresql
    node: "{{ inventory_hostname }}"
    state: cleaned
    wait: "{{ stack_pacemaker_wait_seconds }}"

# Its agent looks four times before that, and at intervals of three seconds if left alone.
- name: Wait until it is promoted
  pgha.cluster.crm_resource:
    name: postgresql
    state: promoted
    wait: "{{ stack_pacemaker_wait_seconds }}"
  register: __stack_pacemaker_promoted
  failed_when: __stack_pacemaker_promoted is failed or __stack_pacemaker_promoted.nodes != [inventory_hostname]
  when: not ansible_check_mode
