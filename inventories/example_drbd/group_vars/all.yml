---
# SPDX-License-Identifier: GPL-3.0-or-later
# Cluster-wide variables. The passwords of the fence devices are in pgha_database.yml, next to this file.
#
# Once that is encrypted, every playbook needs --ask-vault-pass. To include it in the commands that messages suggest:
# pgha_playbook_options: --ask-vault-pass

# The SSH user. A user other than root needs sudo, and ansible_become for each group in hosts.yml; set here, it would also apply
# to the controller. Do not set ansible_become_user: some tasks run as postgres, which sudo must allow too.
ansible_user: root

# PostgreSQL runs on one disk. Corosync and Pacemaker decide on which node, and move the VIP.
pgha_stack: drbd
# replicated: each node has its own disk, and DRBD replicates it.
# shared: both nodes reach the same disk (SAN, iSCSI). Only fencing keeps a second node from mounting it, so each node needs a
# fence device.
pgha_storage: replicated
# A systemd service to run instead of PostgreSQL, with its packages and its data directory, where the disk is mounted. The
# playbooks reload and rolling_restart are specific to PostgreSQL and then refuse to run.
# pgha_service:
#   unit: nginx
#   packages: [nginx]
#   directory: /srv/www
# Lower-case letters, digits and hyphens. Clusters on the same network need different names.
pgha_cluster_name: orders
# The node that the cluster starts on. Only the first deploy uses this; later deploys keep the current primary.
pgha_primary: db1
# A node that stalls for less than this is not fenced. Exceed your hypervisor's longest pause (docs/failure-tolerance.md).
pgha_failure_tolerance_seconds: 5

# The networks of the cluster. Replication should have its own cable. Management is optional, but it is the route to the BMCs,
# which must stay reachable when the other networks fail. You can add further networks; every network in which all nodes have an
# address carries heartbeats.
# DRBD does not encrypt, so public and replication are both required: docs/guides/networks.md#drbd
pgha_networks:
  public: 198.51.100.0/24
  replication: 203.0.113.0/24
  management: 192.0.2.0/24

# The VIP that clients connect to: an unused address that belongs to no host.
pgha_virtual_addresses:
  write: 198.51.100.100

# The networks from which clients may connect, over TLS and with a password.
pgha_client_networks:
  - 198.51.100.0/24

# Addresses outside the cluster that answer ping over the public network, such as one or two gateways. The primary does not run on
# a node that reaches none of them. May be empty.
pgha_ping_targets:
  - 198.51.100.1

# Where the nodes send alerts: a program (which receives JSON on standard input), a URL, a mail address.
# pgha_hooks: {command: /usr/local/bin/notify, webhook: "https://alerts.example.com/pgha", mail: dba@example.com}

# Load balancers and monitoring servers that may use the health endpoints on port 8008.
# pgha_monitors: [198.51.100.50]

# Fails over even when a BMC has lost power with its node. Read docs/guides/watchdog.md first.
# pgha_watchdog: {module: iTCO_wdt}

# The cluster's passwords and keys. The first deploy creates this file with mode 0600, and it is never regenerated: copy it to
# every controller that you deploy from. It is encrypted if that run has a vault password. Otherwise git ignores it.
pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"

# Leave this false. true allows a cluster without fencing, in which two nodes may accept writes after a network partition. It is
# refused on a shared disk, where two nodes that mount it would destroy the file system.
pgha_accept_split_brain: false

# true restricts the ports of PostgreSQL, DRBD, Corosync and the witness to the cluster's hosts and pgha_client_networks. Other
# ports and existing firewall rules are not affected.
# The ports that an existing firewall must allow: docs/reference/ports-and-files.md
pgha_firewall: false
