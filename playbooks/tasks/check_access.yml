---
# SPDX-License-Identifier: GPL-3.0-or-later
# Refuses a rule of postgresql_hba that a proxy cannot enforce, unless the cluster has that combination already. For a play on the
# nodes and the proxy hosts.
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
        call: proxy.deployed.read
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
