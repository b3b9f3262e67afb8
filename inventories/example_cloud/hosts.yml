---
# SPDX-License-Identifier: GPL-3.0-or-later
# Three plain VMs without a fence device or a VIP. Any one of them may fail. The vault_* variables are in group_vars/all.yml.
all:
  vars:
    pgha_stack: vote
    pgha_etcd: true
    pgha_cluster_name: shop
    pgha_primary: db1
    pgha_networks: {public: 192.0.2.0/24}  # or a list, with a subnet for each zone
    pgha_addresses: {public: "{{ ansible_host }}"}
    pgha_client_networks: [192.0.2.0/24]
    pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"
    pgha_users: [{name: shop, password: "{{ vault_shop_password }}"}]
    pgha_databases: [{name: shop, owner: shop}]
pgha_database:
  vars: {ansible_become: true}
  hosts:
    db1: {ansible_host: 192.0.2.11}
    db2: {ansible_host: 192.0.2.12}
pgha_vote:
  vars: {ansible_become: true}
  hosts:
    vote1: {ansible_host: 192.0.2.19}
