---
# SPDX-License-Identifier: GPL-3.0-or-later
# What holds for the whole cluster. The passwords of the fence devices (vault_fence_db1_password, vault_fence_db2_password)
# belong into a file beside this one that only you can read:
#
#   .venv/bin/ansible-vault create inventories/mine/group_vars/pgha_database.yml
#
# Every playbook needs --ask-vault-pass then. With this the commands that they name have it, too:
# pgha_playbook_options: --ask-vault-pass

# How Ansible comes in. Another user than root needs sudo, and ansible_become for each group of servers in hosts.yml: here it
# would count for the controller, too. Leave ansible_become_user alone: some tasks run as postgres, which sudo has to allow, too.
ansible_user: root

# Who decides about the primary and moves the addresses.
pgha_stack: pacemaker
# Lower-case letters, digits and dashes. Two clusters on one network must not have the same name.
pgha_cluster_name: orders
# Whose data the cluster starts from. It counts once, at the first deploy: from then on the cluster knows better.
pgha_primary: db1
# A node that stalls for less than this is not fenced. Take more than your hypervisor's longest pause (docs/failure-tolerance.md).
pgha_failure_tolerance_seconds: 5
# sync: a commit is acknowledged when the standby has it too, so that losing a server loses nothing. While no standby is
# there the primary goes on alone, and the status says so. async: commits do not wait, and the last ones may be lost.
pgha_replication_mode: sync

# The servers' networks. Replication best has a cable of its own; management is optional, but it is the way to the
# management controllers, which must be reachable when the other networks are not. Over each network in which all database servers
# have an address, also one that you add below these, they hear each other.
# Two ranges are needed; servers with a single network get a second one: docs/runbooks/deploy.md#servers-with-a-single-network
pgha_networks:
  public: 198.51.100.0/24
  replication: 203.0.113.0/24
  management: 192.0.2.0/24

# Addresses that move. They must be free and belong to no server. Clients that write connect to the first; those that only
# read to the second, which prefers the standby; the third is where the standby finds the primary.
pgha_virtual_addresses:
  write: 198.51.100.100
  read: 198.51.100.101
  replication: 203.0.113.100

# Who may connect as a client, over TLS and with a password.
pgha_client_networks:
  - 198.51.100.0/24

# Something outside that answers ping when a server's public network works: the gateway, or two of them. A server that
# reaches none is no place for the primary. May be empty.
pgha_ping_targets:
  - 198.51.100.1

# Each pgbouncer before the cluster, with one of its admin_users (keep the password in a vault). A switchover lets their
# clients wait, so that they see no error. The servers must reach them.
# pgha_poolers:
#   - {host: 198.51.100.30, port: 6432, user: pgha_pooler, password: "{{ vault_pooler_password }}"}

# Passwords and keys of the cluster. Made by the first deploy, readable for you alone, and never again: copy the file to every
# controller that you deploy from (git leaves it out). To encrypt it:
# .venv/bin/ansible-vault encrypt inventories/mine/group_vars/secrets.yml
pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"

# Leave this false. true accepts a cluster that cannot prove a lost server to be off, and that may one day have two
# servers taking writes.
pgha_accept_split_brain: false

# true closes the ports of PostgreSQL, corosync and the tie-breaker to all but these servers and pgha_client_networks, and
# no other port. Rules that the servers have already stay in force beside it.
# What a firewall that is there already has to let in: docs/runbooks/deploy.md#ports
pgha_firewall: false
