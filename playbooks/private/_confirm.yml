---
# SPDX-License-Identifier: GPL-3.0-or-later
# Asks for the name of the cluster, before a step that cannot be undone.
- name: Ask for confirmation
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  vars_prompt:
    - name: pgha_confirm
      prompt: Type the name of this inventory's cluster to proceed
      private: false
  tasks:
    - name: Check the confirmation
      ansible.builtin.assert:
        that: pgha_config.confirm == pgha_config.cluster_name
        fail_msg: "It was not confirmed, and the data is unchanged. Type {{ pgha_config.cluster_name }}, or add -e pgha_confirm={{ pgha_config.cluster_name }}."
        quiet: true
      when: not ansible_check_mode
