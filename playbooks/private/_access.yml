---
# SPDX-License-Identifier: GPL-3.0-or-later
# The phases settings and access: apply changed PostgreSQL settings and postgresql_hba where no other phase does, the proxies first.
- name: Apply the settings and the access rules
  hosts: "{{ __pgha_proxy_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: not __pgha_due | intersect(['settings', 'access'])

    - name: Write who may connect to the proxies, and reload
      ansible.builtin.include_tasks: ../tasks/proxies.yml
      vars:
        __pgha_entry: access
        __pgha_proxies: "{{ pgha_config.local_proxies | reject('in', __pgha_due) }}"
      when: "'access' in __pgha_due and pgha_config.local_proxies | length > 0"

    - name: Write the settings and pg_hba.conf, and reload
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: reload
      vars:
        postgresql_files_only: true
      when: inventory_hostname in pgha_topology.database and 'nodes' not in __pgha_due and not pgha_config.service
