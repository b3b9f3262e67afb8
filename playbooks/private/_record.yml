---
# SPDX-License-Identifier: GPL-3.0-or-later
# Writes the deploy record, if any phase was due.
- name: Record the deploy
  hosts: "{{ __pgha_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: not pgha_due.due | default(false)

    - name: Write the deploy record
      pgha.cluster.deploy_record:
        call: stacks.deploy_record.write
        with:
          full: "{{ pgha_due.full }}"
          # A witness may serve several clusters.
          path: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
          port: "{{ postgresql_port | default(5432) }}"
