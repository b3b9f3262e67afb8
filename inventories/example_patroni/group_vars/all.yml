---
# SPDX-License-Identifier: GPL-3.0-or-later
ansible_user: root

pgha_stack: patroni
pgha_cluster_name: orders
# The node whose data the cluster starts from. Later deploys keep the current primary.
pgha_primary: db1
# sync, strict or async: docs/choosing-a-stack.md
pgha_replication_mode: sync

pgha_networks:
  public: 198.51.100.0/24
# The networks from which clients may connect, over TLS and with a password.
pgha_client_networks:
  - 198.51.100.0/24

# Patroni's timing, if its defaults do not suit you: docs/guides/patroni.md
# pgha_patroni: {ttl: 20, loop_wait: 2, retry_timeout: 9}

# The cluster's passwords and keys. The first deploy creates this file with mode 0600. Back it up.
pgha_secrets_file: "{{ inventory_dir }}/group_vars/secrets.yml"
