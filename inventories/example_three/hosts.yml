---
# SPDX-License-Identifier: GPL-3.0-or-later
# Three database nodes on plain VMs, without a witness, a fence device or a VIP. Every commit is on two of them, and any one may fail.
# If they are in three zones, give each its pgha_zone. The vault_* variables are in group_vars/all.yml.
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
    db3: {ansible_host: 192.0.2.13}
