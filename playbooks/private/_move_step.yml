---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the step `__pgha_move_state` of a logical move, if there is one. Needs _discover.yml and the secrets.
- name: Run a step of the logical move
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml, ../vars/move.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip a cluster without a move, and a node that is unreachable
      ansible.builtin.meta: end_host
      when: not pgha_config.move or ansible_facts['distribution'] is not defined

    - name: Find the primary
      ansible.builtin.include_tasks: ../tasks/find_primary.yml

    - name: Run it on the primary
      ansible.builtin.include_tasks: ../tasks/move.yml
      vars:
        __pgha_move_proof: "{{ __pgha_compared | default('') }}"
      when: __pgha_is_primary and not (ansible_check_mode and __pgha_move_confirmed | default(false))

    - name: Keep the result of a comparison
      ansible.builtin.set_fact:
        __pgha_compared: "{{ __pgha_moved.proof }}"
      when: __pgha_moved.proof is defined
