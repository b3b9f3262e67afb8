---
# SPDX-License-Identifier: GPL-3.0-or-later
# The source of docs/reference/ports-and-files.md. A port with a variable takes its number from that variable's default.
# tests/meta/test_docs.py checks that the code mentions each file.
ports:
  - {port: TCP, role: postgresql, variable: postgresql_port, to: nodes, from: "nodes, witness, proxies, `pgha_client_networks`, the nodes of the other site"}
  - {port: TCP, role: postgresql, variable: postgresql_port, to: nodes, from: replicas}
  - {port: TCP, role: postgresql, variable: postgresql_port, to: replicas, from: "proxies, `pgha_client_networks`"}
  - {port: TCP, variable: pgha_health_port, to: replicas, from: "proxies, `pgha_client_networks`, `pgha_monitors`"}
  - {port: TCP, variable: pgha_replica_port, to: proxies, from: "`pgha_client_networks`"}
  - {port: TCP, variable: pgha_control_port, to: nodes, from: nodes}
  - {port: TCP, variable: pgha_health_port, to: nodes, from: "nodes, proxies, `pgha_client_networks`, `pgha_poolers`, `pgha_monitors`"}
  - {port: "TCP 9100, 9187 and 9664 (exporters, with `pgha_monitoring`)", to: nodes, from: "the cluster's hosts, `pgha_monitors`"}
  - {stacks: [pacemaker, drbd], port: UDP 5405-5412 (Corosync), to: nodes, from: nodes}
  - {stacks: [pacemaker, drbd], port: TCP 5403 (qnetd), to: witness, from: nodes}
  - {stacks: [drbd], port: TCP, role: drbd, variable: drbd_port, to: nodes, from: nodes}
  - {stacks: [keepalived, vote], port: UDP, role: stack_keepalived, variable: stack_keepalived_agent_port, to: nodes, from: nodes}
  - {stacks: [keepalived], port: IP protocol 112 (VRRP), to: nodes, from: nodes}
  - {stacks: [vote], port: TCP, variable: pgha_relay_port, to: witness, from: nodes}
  - {stacks: [patroni], port: TCP 8009 (Patroni's REST API), to: nodes, from: nodes}
  - {stacks: [vote, patroni], port: "TCP 2479 and 2480 (etcd, with `pgha_etcd`)", to: "nodes, witness", from: "nodes, witness"}
  - {stacks: [patroni], port: "TCP 2281, 2888 and 3888 (ZooKeeper)", to: "nodes, witness", from: "nodes, witness"}
  - {stacks: [drbd], port: "TCP 2049 (NFS, with `exports`)", to: nodes, from: the clients of the exports}
  - {port: "TCP 5000 and 5001 (HAProxy), 6432 (PgBouncer), 9999 (Pgpool-II)", to: proxies, from: "nodes, `pgha_client_networks`"}
  - {port: "IP protocol 112 (VRRP, with `pgha_proxy_vip`)", to: proxies, from: proxies}
  - {port: "TCP 8432 (pgBackRest, with `pgha_backup`)", to: "nodes, repository host", from: the same}
  - {port: "UDP 623 (IPMI), or the fence agent's own", to: fence devices, from: nodes}

files:
  <config>/conf.d/50-pgha.conf: PostgreSQL settings, including `pgha_postgresql_settings`
  <config>/conf.d/00-pgha-sizing.conf: the sized settings
  <config>/pgha-start-guard.conf: the start guard
  <config>/pgha-ca.crt: the cluster's CA certificate, for clients that verify the server
  <data>.pgha-old-<time>: the data directory before a clone; only you delete it
  <data>.pgha-diverged-<time>: the WAL that a rewind undid, and a server log from the data directory; only you delete it
  <data>.pgha-progress: the progress of a running clone
  <data>.pgha-damage.json: what `verify_data.yml` has last found
  /etc/pgha/agent.json: the configuration and key of `pgha-agent`
  /etc/pgha/node.json: the configuration of `pgha`, the observer, the health service and the rejoin
  /etc/pgha/control.json: the key of `pgha-control` and the logins of PgBouncer's consoles, readable only by root
  /etc/pgha/probe.json: the password with which the primary logs in through the VIPs and the proxies, readable only by root
  /etc/pgha/hooks.json: "`pgha_hooks`, readable only by root"
  /etc/pgha/backup: the configuration and certificate of `pgha-backup` and of pgBackRest's TLS server
  /etc/pgbackrest/conf.d: pgBackRest's configuration, with the repository's credentials
  /etc/pgha/fencing: the credentials of the other nodes' fence devices
  /etc/pgha/pgsql.json: the settings of `pgha-guard` and the resource agent (`pacemaker`)
  /etc/pgha/standby.conninfo: the standby's connection timeouts (`pacemaker`)
  /etc/pgha/relays: the relay configurations, on the witness (`vote`)
  /etc/pgha/patroni: Patroni's certificate (`patroni`)
  /etc/pgha/agent: the client certificate of `pgha-agent` for etcd
  /etc/pgha/etcd/<cluster>/etcdctl.env: the environment for `etcdctl`, beside etcd's certificate
  /etc/pgha/replica.json: the settings of `pgha-replica`, on a read replica
  /var/lib/pgha-replica: the `postgresql.conf` of a read replica, and the outcome of its last rebuild
  /etc/pgha/site.json: the settings of `pgha-site`; the credentials for a foreign source are in `/etc/pgha/site`
  /var/lib/pgha-site: whether the node belongs to a standby cluster, and the `postgresql.conf` of its PostgreSQL then
  /var/lib/pgha-etcd-<cluster>: etcd's data
  /etc/pgha/zookeeper: ZooKeeper's configuration and certificate (`patroni`)
  /var/lib/pgha/patroni: the `postgresql.conf` that Patroni writes, and the file `verified` that lets it start (`patroni`)
  /var/lib/pgha-zookeeper: ZooKeeper's data (`patroni`)
  /etc/pgha-haproxy: the configuration of `pgha-haproxy.service`
  /etc/pgha-pgbouncer: the configuration, password and certificate of `pgha-pgbouncer.service`
  /etc/pgha-pgpool: the configuration, passwords and certificate of `pgha-pgpool.service`
  /etc/pgha-vip-check.json: the settings of `pgha-vip-check.service`, with the probe's password
  /etc/pgha-rules.nft: loads the nftables rules from `/etc/pgha-rules.d`, one file per cluster
  /etc/corosync/authkey: the Corosync key
  /etc/drbd.d/<resource>.res: the DRBD resource, `pgha` by default
  /etc/sysctl.d/50-pgha.conf: kernel settings
  /etc/apt/apt.conf.d/52pgha: excludes the cluster's packages from `unattended-upgrades`
  /etc/needrestart/conf.d/pgha.conf: keeps `needrestart` from restarting the cluster's services
  /etc/needrestart/conf.d/pgha-host.conf: the same for the proxies, the witness, etcd and ZooKeeper
  /etc/sudoers.d/pgha-agent: the privileged actions of `pgha-agent`
  /usr/bin/pgha-agent: the [command](cli.md) and daemon
  /usr/local/bin/pgha: the [command](node-services.md) on every node
  /usr/local/sbin/pgbackrest: runs pgBackRest as `postgres` if root calls it for a stanza of the collection
  /usr/local/sbin/pgha-start-permit: permits one manual start of PostgreSQL
  /usr/lib/ocf/resource.d/pgha: the resource agent
  /usr/lib/pgha/releases: the collection's Python code, one directory per version
  /usr/lib/pgha/current: a symlink to the active version
  /var/lib/pgha/PGSQL.lock: marks a primary, or a former one that must be rebuilt (`pacemaker`)
  /var/lib/pgha-guard/record.json: the term and the vote of the resource agent (`pacemaker`), with a copy in `/run/pgha-guard`
  /var/lib/pgha-agent/record.json: the state file of `pgha-agent`, with the current term; `/run/pgha-agent` has a copy
  /var/lib/pgha-node: the event log, and the attempts of the automatic rejoin
  /var/lib/pgha-backup: the last check of the repository, and the last verification
  /var/lib/pgha-upgrade.json: the journal of a major upgrade that is not complete
  /var/lib/pgha-removal: exists while `remove_cluster.yml` restarts the primary
  /var/lib/pgha-copies: disk images saved when a DRBD split brain was resolved
  /var/lib/pgha-deploy-<cluster>.json: the deploy record
  /run/pgha-agent: the control socket of `pgha-agent`
  /run/pgha-node: the state that `pgha-observer` publishes
  /var/log/postgresql: the PostgreSQL server log; everything else logs to the journal
