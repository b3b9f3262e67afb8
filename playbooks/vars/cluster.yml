---
# SPDX-License-Identifier: GPL-3.0-or-later
# What every play loads: the hosts of the cluster, and the arguments of the roles, taken from the resolved configuration.

# validate.yml and _resolve.yml register it. This serves a playbook that loads this file without importing either.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"

# Host patterns. A group that the inventory lacks would cause a warning, and an empty list an error.
# A node that is being removed is in none of them, unless it becomes the witness.
__pgha_without: "!{{ pgha_leaving | default('localhost', true) }}"
__pgha_stays: "{{ pgha_leaving | default('') in groups['pgha_vote'] | default([]) }}"
__pgha_nodes: "{{ groups['pgha_database'] | reject('eq', pgha_leaving) if __pgha_stays else ['pgha_database', __pgha_without] }}"
__pgha_proxy_hosts: "{{ __pgha_nodes + groups['pgha_proxy'] | default([]) }}"
__pgha_backup_hosts: "{{ __pgha_nodes + groups['pgha_backup'] | default([]) }}"
__pgha_replicas: "{{ groups['pgha_replica'] + [__pgha_without] if groups['pgha_replica'] | default([]) else ['!all'] }}"
__pgha_hosts: "{{ __pgha_proxy_hosts + groups['pgha_vote'] | default([]) + groups['pgha_backup'] | default([]) }}"

# Set here because an installed collection has no ansible.cfg. Without pipelining, an unprivileged SSH user cannot pass a task's
# files to postgres, and the first deploy fails at the PostgreSQL tasks.
ansible_pipelining: true
# The environment of the tasks on the hosts.
pgha_module_environment: {}

# Read from a node's variables, because the path usually contains inventory_dir, which the controller lacks. Made absolute,
# because tasks differ in whether they expand ~ and in their working directory. It is the same file in the private playbooks, whose
# playbook_dir differs.
pgha_secrets_file: >-
  {{ hostvars[groups['pgha_database'] | first].pgha_secrets_file | trim | replace('/playbooks/private/', '/playbooks/') | expanduser | realpath
  if hostvars[groups['pgha_database'] | first].pgha_secrets_file else '' }}

# The stanzas of the backup repositories that this run uses.
__pgha_stanzas: >-
  {{ (hostvars['localhost'].pgha_backup_order | default(hostvars['localhost'].pgha_restore_order) | default({})).stanzas
  | default(pgha_config.repositories | list) }}

# The parts of a deploy that have something to do, after _compare.yml.
__pgha_due: "{{ pgha_due.phases | default([]) }}"

# The authorities that a host still trusts although the inventory no longer has them, between the two runs of _trust.yml.
__pgha_former_authorities: "{{ __pgha_trust.former | default('') }}"

# Whether this is a standby cluster, after _plan_data.yml.
__pgha_follows: "{{ 'follow' in (hostvars['localhost'].pgha_data_plan.actions | default({})).values() }}"

# How long an operation on a node waits. Zero selects the default of its cluster manager.
pgha_limits:
  wait_seconds: "{{ lookup('ansible.builtin.vars', 'stack_' ~ pgha_config.stack | replace('vote', 'keepalived') ~ '_wait_seconds', default=0) }}"
  sync_seconds: "{{ stack_drbd_sync_seconds | default(0) }}"

# The stack roles. See docs/stack-operations.md.
pgha_secrets: "{{ hostvars['localhost']['secrets_values'] }}"
pgha_topology: "{{ pgha_config.topology }}"
pgha_timeouts: "{{ pgha_config.timeouts }}"
pgha_health_sources: "{{ pgha_config.health_sources }}"
host_failure_tolerance_seconds: "{{ pgha_timeouts.tolerance }}"
stack_drbd_timeouts: "{{ pgha_timeouts }}"
stack_keepalived_timeouts: "{{ pgha_timeouts }}"
stack_pacemaker_timeouts: "{{ pgha_timeouts }}"
stack_pacemaker_proxy_vip: >-
  {{ {'address': pgha_config.proxies.vip, 'prefix': pgha_config.proxies.prefix} if pgha_config.proxies.mover == 'pacemaker' else {} }}

# The role postgresql, whose entry points the stacks and most playbooks include.
postgresql_archive_command: "{{ '/usr/local/sbin/pgha-pgbackrest-archive %p' if pgha_config.backup else '' }}"
postgresql_client_networks: "{{ pgha_config.client_networks + pgha_config.proxies.addresses }}"
postgresql_extra_packages: "{{ pgha_config.packages }}"
postgresql_failover_slots: "{{ pgha_config.capabilities.failover_slots }}"
postgresql_managed: true
postgresql_monitor_password: "{{ pgha_secrets.monitor_password }}"
postgresql_move_networks: "{{ pgha_config.move.sources | default([]) }}"
postgresql_peer_networks: >-
  {{ pgha_config.peer.sources | default([])
  + pgha_topology.replicas.values() | map(attribute='addresses') | flatten | pgha.cluster.normalise('client_networks') }}
postgresql_pooler_user: "{{ 'pgha_proxy' if pgha_config.proxies.pgbouncer else '' }}"
postgresql_probe_addresses: "{{ pgha_config.proxies.probe_sources }}"
postgresql_replication_password: "{{ pgha_secrets.replication_password }}"
postgresql_rewind_password: "{{ pgha_secrets.rewind_password }}"
postgresql_server_addresses: "{{ pgha_topology.database_addresses }}"
postgresql_settings: "{{ pgha_config.postgresql_settings }}"
postgresql_timeouts: "{{ pgha_timeouts.postgresql }}"
postgresql_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
postgresql_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
postgresql_tls_names: "{{ pgha_config.server_names }}"
postgresql_tls_own: "{{ pgha_config.own_tls }}"
postgresql_tls_trusted: "{{ pgha_config.authorities ~ __pgha_former_authorities }}"
