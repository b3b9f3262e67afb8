---
# SPDX-License-Identifier: GPL-3.0-or-later
# The smallest real cluster: two nodes on one network, and one database. The vault_* variables are in group_vars/all.yml.
all:
  vars:
    pgha_stack: pacemaker
    pgha_cluster_name: shop
    pgha_primary: db1
    pgha_networks: {public: 192.0.2.0/24}
    pgha_virtual_addresses: {write: 192.0.2.100}
    pgha_client_networks: [192.0.2.0/24]
    pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"
    pgha_playbook_options: --ask-vault-pass  # for the commands that messages suggest
    pgha_users: [{name: shop, password: "{{ vault_shop_password }}"}]
    pgha_databases: [{name: shop, owner: shop}]
pgha_database:
  vars:
    ansible_become: true
    pgha_addresses: {public: "{{ ansible_host }}"}
    pgha_fence_devices:
      - name: "fence-{{ inventory_hostname }}"
        agent: fence_ipmilan
        options: {ip: "{{ bmc }}", username: admin, lanplus: 1}
        secrets: {password: "{{ vault_bmc_password }}"}
  hosts:
    db1: {ansible_host: 192.0.2.11, bmc: 192.0.2.111}
    db2: {ansible_host: 192.0.2.12, bmc: 192.0.2.112}
pgha_vote:
