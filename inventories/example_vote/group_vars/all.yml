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

# Who decides about the primary and moves the addresses: a failover agent on each server, which asks the vote host.
pgha_stack: vote
# Lower-case letters, digits and dashes. Two clusters on one network must not have the same name.
pgha_cluster_name: orders
# Whose data the cluster starts from. It counts once, at the first deploy: from then on the cluster knows better.
pgha_primary: db1
# A node that stalls for less than this is not fenced. Take more than your hypervisor's longest pause (docs/failure-tolerance.md).
pgha_failure_tolerance_seconds: 5
# sync: a commit is acknowledged when the standby has it too, so that losing a server loses nothing. When the standby is
# lost, the primary has it powered off and goes on alone, and the status says so. strict: the primary never goes on without
# the standby, so that writes wait until it is back; needs no fence devices. There is no async here.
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
# read to the second, which prefers the standby.
pgha_virtual_addresses:
  write: 198.51.100.100
  read: 198.51.100.101

# Who may connect as a client, over TLS and with a password.
pgha_client_networks:
  - 198.51.100.0/24

# Something outside that answers ping when a server's public network works: the gateway, or better two such addresses. A
# primary that reaches none hands over, and a standby that reaches none takes over nothing. May be empty: then nobody
# notices a primary that only clients cannot reach.
pgha_ping_targets:
  - 198.51.100.1

# The port of the vote host that leads to the primary. Each cluster that shares the vote host needs one of its own.
pgha_relay_port: 5433

# Whom the agents tell of what they do: a program (gets JSON on its standard input), a URL, an address for mail.
# pgha_hooks: {command: /usr/local/bin/tell, webhook: "https://alerts.example.com/pgha", mail: dba@example.com}

# Passwords and keys of the cluster. Made by the first deploy, readable for you alone, and never again: copy the file to every
# controller that you deploy from (git leaves it out). To encrypt it:
# .venv/bin/ansible-vault encrypt inventories/mine/group_vars/secrets.yml
pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"

# true closes the ports of PostgreSQL, of the agents and of the relay to all but these servers and pgha_client_networks,
# and no other port. Rules that the servers have already stay in force beside it.
# What a firewall that is there already has to let in: docs/runbooks/deploy.md#ports
pgha_firewall: false
