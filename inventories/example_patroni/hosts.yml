---
# SPDX-License-Identifier: GPL-3.0-or-later
# Two nodes and a witness. Copy this directory, then change every name and address.
#
#   .venv/bin/ansible-playbook -i inventories/mine playbooks/deploy.yml
#
# The hosts need Debian 12 or 13, SSH access as root or as a user with sudo, and no PostgreSQL. All three run ZooKeeper.
all:
  children:
    # Use the real host names (`hostname`), which become the names of Patroni's members.
    pgha_database:
      hosts:
        db1:
          ansible_host: 198.51.100.11
          pgha_addresses: {public: 198.51.100.11}
        db2:
          ansible_host: 198.51.100.12
          pgha_addresses: {public: 198.51.100.12}
    # It holds no data, and must not share power or a hypervisor with a node. Three or more nodes need no witness.
    pgha_vote:
      hosts:
        vote1:
          ansible_host: 198.51.100.19
          pgha_addresses: {public: 198.51.100.19}
