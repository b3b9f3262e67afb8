---
# SPDX-License-Identifier: GPL-3.0-or-later
# Refuses a rule of postgresql_hba that a proxy cannot enforce, unless the cluster has that combination already, and a pool mode
# that the inventory does not set. For a play on the nodes and the proxy hosts.
- name: Check that the proxies can enforce postgresql_hba
  when: pgha_config.proxy_access.bypasses | length > 0 and not pgha_config.accept_hba_bypass
  block:
    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true
      when: inventory_hostname in pgha_topology.database

    - name: Read the deployed rules and proxies
      pgha.cluster._node:
        call: proxy.installed.read_deployed
        with:
          hba_file: "{{ postgresql_config_directory ~ '/pg_hba.conf' if inventory_hostname in pgha_topology.database else omit }}"
      register: __pgha_deployed_access

    - name: Refuse a new way around the rules
      pgha.cluster._check:
        call: operations.deploy.check_access
        with:
          wanted: "{{ pgha_config.proxy_access.bypasses }}"
          layout: "{{ pgha_config.proxies }}"
          networks: "{{ pgha_config.proxy_access.networks }}"
          deployed: "{{ ansible_play_hosts | map('extract', hostvars, '__pgha_deployed_access') }}"
      run_once: true

# Only for a deploy: other playbooks get here after they have changed something.
- name: Check that the pool mode was chosen
  when:
    - __pgha_is_deploy | default(false) and 'pgbouncer' in pgha_config.local_proxies
    - "'pool_mode' not in pgha_config.proxies.pgbouncer.settings"
    # A new cluster has inherited nothing.
    - >-
      pgha_topology.database | map('extract', hostvars, ['stack_' ~ pgha_config.stack ~ '_discovered', 'postgres', 'role'])
      | reject('eq', 'none') | list | length > 0
  block:
    - name: Read the pool mode of PgBouncer
      pgha.cluster._node:
        call: proxy.installed.read_deployed
      register: __pgha_pooler

    - name: Refuse a pool mode that was only inherited
      ansible.builtin.fail:
        msg: "{{ __pgha_refusal }}"
      vars:
        __pgha_refusal: "{{ ([__pgha_pooler.proxies.pgbouncer] | pgha.cluster.pooling({})).refusal }}"
      when: __pgha_refusal | length > 0
