---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_pacemaker_topology: "{{ pgha_topology }}"
__stack_pacemaker_virtual: "{{ __stack_pacemaker_topology.virtual.values() | map(attribute='address') }}"

# Where pacemaker looks for agents of the provider pgha.
__stack_pacemaker_agents: /usr/lib/ocf/resource.d/pgha
__stack_pacemaker_watch: /usr/local/sbin/pgha-watch
__stack_pacemaker_guard: /usr/local/sbin/pgha-guard
# With the directory of its own files.
__stack_pacemaker_agent_files:
  - {path: "{{ __stack_pacemaker_state }}", state: directory, owner: postgres, group: postgres, mode: "0700"}
  - {path: "{{ __stack_pacemaker_agents }}", state: directory, mode: "0755"}
  - path: "{{ __stack_pacemaker_agents }}/pgsql"
    mode: "0755"
    content: "{{ lookup('ansible.builtin.file', 'pgsql', rstrip=false) }}"
  - path: "{{ __stack_pacemaker_pg_ctl }}"
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-pg-ctl.j2') }}"
  - path: "{{ __stack_pacemaker_psql }}"
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-psql.j2') }}"
  # As files/pgsql calls it.
  - path: /usr/local/sbin/pgha-is-followed
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-is-followed.j2') }}"
  # Read at the next boot, which is what it is for.
  - {path: /etc/systemd/system/pacemaker.service.d, state: directory, mode: "0755"}
  - path: /etc/systemd/system/pacemaker.service.d/pgha-data.conf
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-data.conf.j2') }}"
# Placed before the agent that reads it: a running cluster asks that one each second, and takes an error for the death of PostgreSQL.
__stack_pacemaker_library_files:
  - {path: /usr/local/lib/pgha, state: directory, mode: "0755"}
  - path: /usr/local/lib/pgha/ocf-shellfuncs
    mode: "0644"
    content: "{{ lookup('ansible.builtin.file', 'ocf-shellfuncs', rstrip=false) }}"
  # As the pg_ctl of both Pacemaker stacks calls it.
  - path: /usr/local/lib/pgha/shutdown.py
    mode: "0644"
    content: "{{ lookup('ansible.builtin.file', __stack_pacemaker_sources ~ '/../postgres/shutdown.py', rstrip=false) }}"
# Programs that need nothing but Python's standard library, so that a file is all of each. And their units.
__stack_pacemaker_program_files:
  watch:
    - path: "{{ __stack_pacemaker_watch }}"
      mode: "0755"
      content: "{{ lookup('ansible.builtin.file', __stack_pacemaker_sources ~ '/postmaster_watch.py', rstrip=false) }}"
    - path: /etc/systemd/system/pgha-watch.service
      mode: "0644"
      content: "{{ lookup('ansible.builtin.template', 'pgha-watch.service.j2') }}"
  guard:
    - path: "{{ __stack_pacemaker_guard }}"
      mode: "0755"
      content: "{{ lookup('ansible.builtin.file', __stack_pacemaker_sources ~ '/promotion_guard.py', rstrip=false) }}"
    - path: /etc/systemd/system/pgha-guard.service
      mode: "0644"
      content: "{{ lookup('ansible.builtin.template', 'pgha-guard.service.j2') }}"
__stack_pacemaker_sources: "{{ role_path }}/../../plugins/module_utils/daemons"
# As files/pgsql reads it. Not for a replicated disk, which may stand still until a lost server is proven off.
__stack_pacemaker_pulse: "{{ '/run/resource-agents/pgha-disk-hangs' if __stack_pacemaker_input_stack == 'pacemaker' else '' }}"
__stack_pacemaker_guard_socket: /run/pgha-guard/ask
# The resource agent's own files. No option: it adds a line to PostgreSQL's configuration for each place that it ever had, and
# an old one that says that commits wait for nobody would count again one day.
__stack_pacemaker_state: /var/lib/pgha
# For whom commits wait, as pg_ctl has put it into force last.
__stack_pacemaker_mode_in_force: "{{ __stack_pacemaker_state }}/rep_mode.in_force"
# And how that file, like the agent's own, says that they wait for nobody.
__stack_pacemaker_nobody: "synchronous_standby_names = ''"
# Whether the standby that commits wait for has those of before, too.
__stack_pacemaker_complete: "{{ __stack_pacemaker_state }}/complete"
# For scripts that have the pinned settings in $session. Not exported there: PostgreSQL would hand them on to its own connections.
__stack_pacemaker_ask: >-
  PGOPTIONS="$session" {{ postgresql_bin_directory }}/psql -XAtq -h /var/run/postgresql -p {{ postgresql_port }} -d postgres -c
# What a stop would have to write, while clients go on. Where that takes minutes, the agent would end PostgreSQL as if it had crashed. Twice:
# the first time leaves what is written meanwhile.
__stack_pacemaker_before_stop: >-
  /usr/sbin/runuser -u postgres -- {{ __stack_pacemaker_psql }} -q -h /var/run/postgresql -p {{ postgresql_port | default(5432) }} -d postgres
  -c CHECKPOINT -c CHECKPOINT
# Ends the readers that keep a standby from replaying the rest of the log, as in plugins/module_utils/postgres/switchover.py.
__stack_pacemaker_way: >-
  SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
  WHERE backend_type = 'client backend' AND (xact_start IS NOT NULL OR state = 'disabled') AND pid <> pg_backend_pid()
  AND NOT starts_with(application_name, 'pgha') AND EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
  AND (starts_with(wait_event, 'RecoveryConflict') OR wait_event_type IN ('Lock', 'BufferPin')))
__stack_pacemaker_standby_names: "{{ __stack_pacemaker_topology.database | join(' ') }}"
__stack_pacemaker_pg_ctl: /usr/local/sbin/pgha-pg-ctl
__stack_pacemaker_psql: /usr/local/sbin/pgha-psql
# How long a server whose places are all taken has not failed. Less than its monitor's time.
__stack_pacemaker_connect_seconds: 10
# More than the 90 after which files/pgsql lets a recovery go on beside the cluster; and a week, as that only takes its time.
__stack_pacemaker_start_seconds: 120
__stack_pacemaker_recovery_seconds: 604800
# A promotion ends when all of the log is replayed. Commits wait until the standby has written them, not until it has replayed them,
# and after a bulk load that is minutes away: a limit would end the replay, to begin it anew.
__stack_pacemaker_promote_seconds: 14400

# The password comes from the password file; no part of a connection string is a secret. files/pgsql adds the timeouts.
__stack_pacemaker_standby_conninfo: >-
  {{ ['passfile=' ~ postgresql_password_file, 'sslmode=verify-ca', 'sslrootcert=' ~ postgresql_config_directory ~ '/pgha-ca.crt',
  'connect_timeout=3'] | join(' ') }}
# For our scripts' questions to the primary, which give up after five seconds.
__stack_pacemaker_conninfo: >-
  {{ __stack_pacemaker_standby_conninfo }} tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1 keepalives_count=3

# The addresses that follow the primary.
__stack_pacemaker_moving:
  - resource: write-address
    ip: "{{ __stack_pacemaker_topology.virtual.write.address }}"
    prefix: "{{ __stack_pacemaker_topology.virtual.write.prefix }}"
  - resource: replication-address
    ip: "{{ __stack_pacemaker_topology.virtual.replication.address }}"
    prefix: "{{ __stack_pacemaker_topology.virtual.replication.prefix }}"

# What the agent calls a server that streams from the primary.
__stack_pacemaker_following: ['HS:sync', 'HS:async', 'HS:potential']

# What the agent calls a standby that has nothing left to reach. Of several standbys one is synchronous, and any one may be.
__stack_pacemaker_waited_for: "{{ __stack_pacemaker_input_replication_mode == 'sync' and __stack_pacemaker_topology.database | length == 2 }}"
__stack_pacemaker_settled: "{{ ['HS:sync', 'HS:potential'] if __stack_pacemaker_waited_for | bool else __stack_pacemaker_following }}"

# Who reaches which port when pgha_firewall is on. Corosync's port is one higher on each further link.
__stack_pacemaker_ports:
  - name: corosync
    protocol: udp
    ports: [5405-5412]
    sources: "{{ __stack_pacemaker_topology.database_addresses }}"
  - name: vote_host
    protocol: tcp
    ports: ["5403"]
    sources: "{{ __stack_pacemaker_topology.database_addresses }}"
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ __stack_pacemaker_topology.all_addresses + __stack_pacemaker_input_client_networks }}"

# Files have changed under a running PostgreSQL, by an earlier run or by the resource agent.
__stack_pacemaker_to_load: >-
  {{ not ansible_check_mode and stack_pacemaker_discovered.postgres.running | default(false)
  and (stack_pacemaker_discovered.postgres.reload_pending or __stack_pacemaker_configured.adopted | default([]) | length > 0) }}

__stack_pacemaker_hardware: "{{ stack_pacemaker_discovered.crm.hardware | default('') }}"
__stack_pacemaker_attributes: "{{ stack_pacemaker_discovered.crm.node_attributes[inventory_hostname] | default({}) }}"
__stack_pacemaker_starts: "{{ pgha_data_plan.actions[inventory_hostname] in ['initialise', 'adopt'] }}"
__stack_pacemaker_news: >-
  {{ ({} if __stack_pacemaker_hardware in ['', __stack_pacemaker_attributes['pgha-hardware'] | default('')]
  else {'pgha-hardware': __stack_pacemaker_hardware}) | combine({'pgha-data': 'ready'} if __stack_pacemaker_starts else {}) }}

# The user's variables in canonical form. Read them only here: a task cannot rewrite a value that -e has set.
__stack_pacemaker_input_accept: "{{ pgha_accept | default(none) | pgha.cluster.normalise('accept') }}"
__stack_pacemaker_input_client_networks: "{{ pgha_client_networks | default(none) | pgha.cluster.normalise('client_networks') }}"
__stack_pacemaker_input_clone_max_rate: "{{ pgha_clone_max_rate | default(none) | pgha.cluster.normalise('clone_max_rate') }}"
__stack_pacemaker_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__stack_pacemaker_input_fence_test: "{{ pgha_fence_test | default(none) | pgha.cluster.normalise('fence_test') }}"
__stack_pacemaker_input_fence_test_unproven: "{{ pgha_fence_test_unproven | default(none) | pgha.cluster.normalise('fence_test_unproven') }}"
__stack_pacemaker_input_firewall: "{{ pgha_firewall | default(none) | pgha.cluster.normalise('firewall') }}"
__stack_pacemaker_input_ping_targets: "{{ pgha_ping_targets | default(none) | pgha.cluster.normalise('ping_targets') }}"
__stack_pacemaker_input_poolers: "{{ pgha_poolers | default(none) | pgha.cluster.normalise('poolers') }}"
__stack_pacemaker_input_rebuild: "{{ pgha_rebuild | default(none) | pgha.cluster.normalise('rebuild') }}"
__stack_pacemaker_input_replication_mode: "{{ pgha_replication_mode | default(none) | pgha.cluster.normalise('replication_mode') }}"
__stack_pacemaker_input_restart: "{{ pgha_restart | default(none) | pgha.cluster.normalise('restart') }}"
__stack_pacemaker_input_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"
__stack_pacemaker_input_target: "{{ pgha_target | default(none) | pgha.cluster.normalise('target') }}"
