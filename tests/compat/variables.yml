---
# SPDX-License-Identifier: GPL-3.0-or-later
# Every pgha_* variable of format 1, with a value of each type that it took. Each entry of "clusters" is laid over "common" and has
# to pass playbooks/refuse.yml.
hosts:
  pgha_database:
    db1:
      pgha_addresses: {public: 198.51.100.11, replication: 203.0.113.11}
      pgha_fence_devices:
        - {name: fence-db1, agent: fence_ipmilan, level: 1, options: {ip: 192.0.2.111, lanplus: 1}, secrets: {password: example}}
    db2:
      pgha_addresses: {public: 198.51.100.12, replication: 203.0.113.12}
      pgha_fence_devices:
        - {name: fence-db2, agent: fence_vmware_rest, options: {ip: vcenter.example.com, ssl: true, plug: db2}, secrets: {password: example}}
  pgha_vote:
    witness:
      pgha_addresses: {public: 198.51.100.19}
common:
  pgha_cluster_name: orders
  pgha_primary: db1
  pgha_networks: {public: 198.51.100.0/24, replication: 203.0.113.0/24}
  pgha_client_networks: [198.51.100.0/24]
  pgha_ping_targets: [198.51.100.1]
  pgha_secrets_file: ~/orders-secrets.yml
  pgha_firewall: true
  pgha_accept_split_brain: false
clusters:
  - pgha_stack: pacemaker
    pgha_replication_mode: async
    pgha_virtual_addresses: {write: 198.51.100.100, read: 198.51.100.101, replication: 203.0.113.100}
    pgha_postgresql_settings: {work_mem: 8MB, max_connections: 200, jit: false}
    pgha_poolers: [{host: 198.51.100.20, port: 6432, user: admin, password: example}]
    pgha_clone_max_rate: 10240
    pgha_accept: long_transaction
    pgha_accept_loss: db2
    pgha_fence_test: db2
    pgha_fence_test_unproven: true
    pgha_keep_copy: false
    pgha_playbook_options: --ask-vault-pass
    pgha_rebuild: clone
    pgha_restart: updates
    pgha_status_file: status.json
    pgha_target: db2
    pgha_thorough: true
  - pgha_stack: vote
    pgha_replication_mode: strict
    pgha_virtual_addresses: {write: 198.51.100.100, read: 198.51.100.101}
    pgha_relay_port: 5434
    pgha_hooks: {command: /usr/local/bin/notify, webhook: "https://alerts.example.com/pgha", mail: dba@example.com}
    pgha_accept: [long_transaction, backup_running]
  - pgha_stack: drbd
    pgha_replication_mode: sync
    pgha_virtual_addresses: {write: 198.51.100.100}
    pgha_storage: replicated
    pgha_disk: /dev/disk/by-id/data
    pgha_service: {unit: nginx, packages: [nginx], directory: /srv/www}
    pgha_victim: db2
