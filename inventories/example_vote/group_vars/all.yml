---
# SPDX-License-Identifier: GPL-3.0-or-later
# Cluster-wide variables. The passwords of the fence devices are in pgha_database.yml, next to this file.
#
# Once that is encrypted, every playbook needs --ask-vault-pass. To include it in the commands that messages suggest:
# pgha_playbook_options: --ask-vault-pass

# The SSH user. A user other than root needs sudo, and ansible_become for each group in hosts.yml; set here, it would also apply
# to the controller. Do not set ansible_become_user: some tasks run as postgres, which sudo must allow too.
ansible_user: root

# pgha-agent on each node decides on failover with the help of a witness, and moves the VIPs.
pgha_stack: vote
# Lower-case letters, digits and hyphens. Clusters on the same network need different names.
pgha_cluster_name: orders
# The node whose data the cluster starts from. Only the first deploy uses this; later deploys keep the current primary.
pgha_primary: db1
# A node that stalls for less than this is not fenced. Exceed your hypervisor's longest pause (docs/failure-tolerance.md).
pgha_failure_tolerance_seconds: 5
# sync: a commit is acknowledged once the standby has it, so losing a node loses no commit. If the standby is lost, the primary
# fences it and runs without it, and the status reports that.
# strict: writes wait until the standby is back. This needs no fence devices.
# This stack does not support async.
pgha_replication_mode: sync

# The networks of the cluster. Replication should have its own cable. Management is optional, but it is the route to the BMCs,
# which must stay reachable when the other networks fail. You can add further networks; every network in which all nodes have an
# address carries heartbeats.
# Two address ranges are required. For nodes with a single network, see docs/guides/networks.md#a-single-network
pgha_networks:
  public: 198.51.100.0/24
  replication: 203.0.113.0/24
  management: 192.0.2.0/24

# The VIPs: unused addresses that belong to no host. Clients connect to the write VIP, and read-only clients to the read VIP,
# which prefers the standby.
pgha_virtual_addresses:
  write: 198.51.100.100
  read: 198.51.100.101

# The networks from which clients may connect, over TLS and with a password.
pgha_client_networks:
  - 198.51.100.0/24

# Addresses outside the cluster that answer ping over the public network: the gateway, or preferably two addresses. A primary that
# reaches none switches over, and a standby that reaches none is not promoted. May be empty, but then a primary that only the
# clients cannot reach is not detected.
pgha_ping_targets:
  - 198.51.100.1

# The port of the witness's relay to the primary. Clusters that share a witness need different ports.
pgha_relay_port: 5433

# Where the nodes send alerts: a program (which receives JSON on standard input), a URL, a mail address.
# pgha_hooks: {command: /usr/local/bin/notify, webhook: "https://alerts.example.com/pgha", mail: dba@example.com}

# Load balancers and monitoring servers that may use the health endpoints on port 8008.
# pgha_monitors: [198.51.100.50]

# The cluster's passwords and keys. The first deploy creates this file with mode 0600, and it is never regenerated: copy it to
# every controller that you deploy from. It is encrypted if that run has a vault password. Otherwise git ignores it.
pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"

# true restricts the ports of PostgreSQL, pgha-agent and the relay to the cluster's hosts and pgha_client_networks. Other ports
# and existing firewall rules are not affected.
# The ports that an existing firewall must allow: docs/reference/ports-and-files.md
pgha_firewall: false
