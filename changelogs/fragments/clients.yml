---
minor_changes:
  - "``pgha_databases`` and ``pgha_users`` declare the application's databases, roles, extensions and privileges. A deploy ends with the connection
    strings, and saves the CA certificate beside the secrets file."
  - "A new cluster gets memory, WAL and parallelism settings that are sized from its smallest node. An existing one changes only with ``pgha_sizing=always``."
  - "``pgha_tls`` installs your own certificates, without the key of their authority. The controller needs ``cryptography`` 42 or later."
  - "The playbook ``rotate_secrets`` replaces the cluster's database passwords and server certificates without a failover."
  - "The replication network, the read VIP and the replication VIP are optional. The stack ``vote`` works without any VIP, also across routed subnets."
  - "``pgha_haproxy``, ``pgha_pgbouncer`` and ``pgha_pgpool`` install these proxies, on the group ``pgha_proxy`` or on the nodes, optionally behind
    ``pgha_proxy_vip``."
  - "A switchover pauses the PgBouncer instances in ``pgha_poolers`` on every stack."
bugfixes:
  - "On the stack ``vote``, a VIP that is removed from the inventory or changed there no longer stays on its node."
  - "A cluster of three or more nodes no longer gets the warning about a missing witness."
