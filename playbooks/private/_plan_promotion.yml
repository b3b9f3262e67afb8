---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of a standby cluster, and decides what is left of its promotion.
- name: Read the cluster state
  ansible.builtin.import_playbook: _discover.yml

- name: Plan the promotion
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.standby_cluster.check_promotion
        with:
          target: "{{ pgha_config.target }}"
          preferred: "{{ pgha_config.primary }}"
          accept: "{{ pgha_config.accept }}"
      register: pgha_promotion
      when: not pgha_config.move
