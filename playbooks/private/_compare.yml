---
# SPDX-License-Identifier: GPL-3.0-or-later
# Compares each host with its deploy record, and decides which phases are due. After _inspect.yml.
- name: Compare with the last deploy
  hosts: "{{ __pgha_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Compare the host with its deploy record
      pgha.cluster.deploy_record:
        call: stacks.deploy_record.differences
        with:
          # A witness may serve several clusters.
          path: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
          port: "{{ postgresql_port | default(5432) }}"
      register: pgha_since

    - name: Decide whether there is anything to do
      pgha.cluster._check:
        call: operations.deploy.due_phases
        with:
          actions: "{{ hostvars['localhost']['pgha_data_plan']['actions'] }}"
          since: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['pgha_since', 'differences']))) }}"
          phases: "{{ ansible_play_hosts | map('extract', hostvars, ['pgha_since', 'phases']) | flatten }}"
          thorough: "{{ pgha_config.thorough }}"
      register: pgha_due
      run_once: true

    - name: Show the reason
      ansible.builtin.debug:
        msg: "{{ pgha_due.lines }}"
      run_once: true

    # Otherwise the phase hosts does this.
    - name: Read the installed packages and running services
      ansible.builtin.include_role:
        name: pgha.cluster.host
        tasks_from: facts
      when: pgha_due.needs_facts
