---
# SPDX-License-Identifier: GPL-3.0-or-later
# One fault of the drill, `__pgha_drill_fault`, and the recovery from it. Runs on all database nodes.
- name: Choose the nodes
  ansible.builtin.set_fact:
    pgha_switchover: {primary: "{{ __pgha_drill_primary }}", target: "{{ __pgha_drill_standby }}"}
    __pgha_drill_victim: "{{ __pgha_drill_standby if __pgha_drill_fault in ['fence_standby', 'isolate_standby'] else __pgha_drill_primary }}"
  vars:
    __pgha_drill_primary: "{{ __pgha_drill_roles.primary }}"
    __pgha_drill_standby: "{{ hostvars[__pgha_drill_primary]['__pgha_drill_roles']['candidates'] | first }}"

- name: Announce the fault
  ansible.builtin.debug:
    msg: ["Fault {{ __pgha_drill_fault }} on {{ __pgha_drill_victim }}"]
  run_once: true

- name: Note the start of the fault
  ansible.builtin.import_tasks: drill_traffic.yml
  vars:
    __pgha_drill_state: marked

- name: Switch over
  ansible.builtin.include_tasks: switchover.yml
  when: __pgha_drill_fault == 'switchover' and inventory_hostname in pgha_switchover.values()

- name: Kill or stall PostgreSQL
  pgha.cluster._node:
    call: drill.injection.inject
    with:
      fault: "{{ __pgha_drill_fault }}"
  when: __pgha_drill_fault in ['kill', 'hang', 'stall'] and inventory_hostname == __pgha_drill_victim

- name: Isolate a node
  pgha.cluster._node:
    call: drill.injection.isolate
    with:
      addresses: >-
        {{ (pgha_topology.database + [pgha_topology.vote]) | select | difference([inventory_hostname]) | map('extract', pgha_topology.addresses) | flatten }}
  when: __pgha_drill_fault in ['isolate_standby', 'isolate_primary'] and inventory_hostname == __pgha_drill_victim

# Asynchronous, so that the node is powered on again even if the controller is lost.
- name: Fence a node and wait until it is back
  pgha.cluster.fence_check:
    devices: "{{ fencing_primitives }}"
    self: "{{ inventory_hostname }}"
    manager: "{{ pgha_config.capabilities.manager }}"
    test: "{{ __pgha_drill_victim }}"
    primary: "{{ __pgha_drill_fault == 'fence_primary' }}"
    wait: 900
  async: 1200
  poll: 2
  when:
    - __pgha_drill_fault in ['fence_standby', 'fence_primary']
    - inventory_hostname in pgha_switchover.values() and inventory_hostname != __pgha_drill_victim

- name: Reconnect to the fenced node
  ansible.builtin.wait_for_connection:
    timeout: 900
  when: __pgha_drill_fault in ['fence_standby', 'fence_primary'] and inventory_hostname == __pgha_drill_victim

- name: Wait until the node is a member again
  pgha.cluster._node:
    call: drill.recovery.wait_for_member
  register: __pgha_drill_member

- name: Rebuild a former primary that does not rejoin by itself
  ansible.builtin.include_role:
    name: pgha.cluster.common_node
    tasks_from: rebuild
  when: __pgha_drill_member.needs_rebuild

# After a stall, for long enough to see a failover that it must not cause.
- name: Wait until the cluster is redundant again
  pgha.cluster._node:
    call: drill.recovery.wait_for_redundancy
    with:
      steady: "{{ pgha_timeouts.tolerance if __pgha_drill_fault == 'stall' else 3 }}"
  register: __pgha_drill_roles

- name: Check the commits so far
  ansible.builtin.import_tasks: drill_traffic.yml
  vars:
    __pgha_drill_state: measured

# Further faults would only lose more.
- name: Check that the guarantees have held
  ansible.builtin.assert:
    that: __pgha_drill_traffic.violations | length == 0
    fail_msg: no further fault was injected.
    quiet: true
