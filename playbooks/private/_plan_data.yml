---
# SPDX-License-Identifier: GPL-3.0-or-later
# Decides from the discovered state what each data directory needs, and generates the secrets of a new cluster.
- name: Plan the data directories
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Decide what each data directory needs
      pgha.cluster._check:
        call: operations.deploy.plan_data
        with:
          primary: "{{ pgha_config.primary }}"
          name: "{{ pgha_config.cluster_name }}"
          leaving: "{{ pgha_config.leaving }}"
          restored: "{{ pgha_replace_data | default(false) }}"
          peer: "{{ pgha_config.peer.role | default('') }}"
      register: pgha_data_plan

    - name: Show the plan for the data
      ansible.builtin.debug:
        msg: "{{ pgha_data_plan.lines }}"

    - name: Require the secrets file of the source
      ansible.builtin.assert:
        that: pgha_secrets_file is file
        fail_msg: >-
          {{ pgha_secrets_file }} is missing. A standby cluster shares the secrets of its source, so set pgha_secrets_file to the
          secrets file of {{ (pgha_config.peer or pgha_config.move).name }}, or to a copy. Nothing was changed.
        quiet: true
      when: (__pgha_follows and pgha_config.peer.kind == 'cluster') or 'cluster' in pgha_config.move and pgha_config.move.role == 'source'

    - name: Generate the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: "{{ pgha_data_plan.first | length > 0 or pgha_data_plan.empty }}"
        secrets_cluster_name: "{{ pgha_config.cluster_name }}"
      when: pgha_secrets_file is not file
