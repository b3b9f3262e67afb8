---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up the read replicas. It comes last, so that the cluster never waits for one. An unreachable replica is left out, and the
# status names it.
- name: Forget the former replicas
  hosts: "{{ __pgha_nodes }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Drop their replication slots
      pgha.cluster._node:
        call: replica.calls.drop_slots
        with:
          instance: {port: "{{ postgresql_port | default(5432) }}"}
          names: "{{ __pgha_former_slots }}"
      vars:
        __pgha_former_slots: >-
          {{ lookup('ansible.builtin.vars', 'stack_' ~ pgha_config.stack ~ '_discovered').postgres.slots | default([], true)
          | map(attribute='name') | select('match', 'pgha__replica_') | difference(pgha_topology.replicas.values() | map(attribute='slot')) }}
      when: __pgha_former_slots | length > 0

- name: Set up the replicas
  hosts: "{{ __pgha_replicas }}"
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Reach the replica
      ansible.builtin.import_tasks: ../tasks/reach_replica.yml

    - name: Require Python 3.11
      ansible.builtin.import_tasks: ../tasks/require_python.yml

    - name: Resolve the configuration with the nodes' variables
      pgha.cluster._resolve:
      register: pgha_config

    - name: Install the replica
      ansible.builtin.include_role:
        name: pgha.cluster.common_replica
      vars:
        __common_replica_has_no_source: "{{ __pgha_follows }}"
