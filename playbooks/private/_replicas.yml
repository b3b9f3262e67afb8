---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up the read replicas. It comes last, so that the cluster never waits for one. An unreachable replica is left out, and the
# status names it.
- name: Set up the replicas
  hosts: "{{ __pgha_replicas }}"
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Gather network and platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, network, python, virtual]
      register: __pgha_replica_facts
      ignore_unreachable: true

    - name: Name a replica that was not reached
      pgha.cluster.warn:
        msg: "The replica {{ inventory_hostname }} is unreachable, and was not changed. Deploy again when it is back."
      when: __pgha_replica_facts is unreachable

    - name: Skip it
      ansible.builtin.meta: end_host
      when: __pgha_replica_facts is unreachable

    - name: Require Python 3.11
      ansible.builtin.import_tasks: ../tasks/require_python.yml

    - name: Take the variables that only the nodes have  # noqa: var-naming[no-jinja]
      ansible.builtin.set_fact:
        "{{ item }}": "{{ pgha_config.replica_variables[item] }}"
      loop: "{{ pgha_config.replica_variables | list }}"

    - name: Resolve the configuration with them
      pgha.cluster._resolve:
      register: pgha_config

    - name: Install the replica
      ansible.builtin.include_role:
        name: pgha.cluster.common_replica
