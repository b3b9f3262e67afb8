---
# SPDX-License-Identifier: GPL-3.0-or-later
# Changes the authorities that the nodes and the proxies trust. It runs twice: with `__pgha_keep_former` before a node may get another
# certificate, and without it once all nodes have theirs.
- name: Change the trusted authorities
  hosts: "{{ __pgha_proxy_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if no node gets another certificate
      ansible.builtin.meta: end_play
      when: >-
        pgha_config.service | length > 0 or hostvars['localhost'].pgha_data_plan.empty | default(false)
        or 'nodes' not in pgha_due.phases | default(['nodes'])

    - name: Skip a host that trusts no former authority
      ansible.builtin.meta: end_host
      when: not __pgha_keep_former and not __pgha_former_authorities

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true
      when: inventory_hostname in pgha_topology.database

    - name: Write the trusted authorities, and reload
      pgha.cluster._node:
        call: stacks.authorities.trust
        with:
          authorities: "{{ pgha_secrets.tls_ca_certificate ~ pgha_config.authorities }}"
          proxies: "{{ pgha_config.local_proxies }}"
          instance: "{{ __postgresql_instance if inventory_hostname in pgha_topology.database else omit }}"
          keep_former: "{{ __pgha_keep_former }}"
      register: __pgha_trust
