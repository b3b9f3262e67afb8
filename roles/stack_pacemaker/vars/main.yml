---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_pacemaker_virtual: "{{ pgha_topology.virtual.values() | map(attribute='address') }}"

# Where Pacemaker looks for resource agents of the provider pgha.
__stack_pacemaker_agents: /usr/lib/ocf/resource.d/pgha
__stack_pacemaker_guard: /usr/local/sbin/pgha-guard
# The resource agent, its helpers and its state directory.
__stack_pacemaker_agent_files:
  # The path that files/pgsql calls.
  - path: /usr/local/sbin/pgha-is-superseded
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-is-superseded.j2') }}"
  # The path that files/pgsql and pgha-pg-ctl call.
  - path: /usr/local/sbin/pgha-is-overtaken
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-is-overtaken.j2') }}"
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
  # The path that files/pgsql calls.
  - path: /usr/local/sbin/pgha-is-followed
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-is-followed.j2') }}"
  # Only needed at boot, so it needs no reload.
  - {path: /etc/systemd/system/pacemaker.service.d, state: directory, mode: "0755"}
  - path: /etc/systemd/system/pacemaker.service.d/pgha-data.conf
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-data.conf.j2') }}"
__stack_pacemaker_guard_files:
  - path: /etc/systemd/system/pgha-guard.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-guard.service.j2') }}"
# The path that files/pgsql checks. Not for DRBD, which may suspend I/O until a lost node is fenced.
__stack_pacemaker_disk_hang_file: "{{ '/run/resource-agents/pgha-disk-hangs' if pgha_config.stack == 'pacemaker' else '' }}"
__stack_pacemaker_guard_socket: /run/pgha-guard/ask
# The resource agent's state directory. Not configurable: the agent adds an include to postgresql.conf for every directory that it has
# ever used, and a stale file that disables synchronous replication could take effect again.
__stack_pacemaker_state: /var/lib/pgha
# The synchronous_standby_names that pgha-pg-ctl last put into effect.
__stack_pacemaker_mode_in_effect: "{{ __stack_pacemaker_state }}/rep_mode.in_force"
# The content of that file, and of rep_mode.conf, when there is no synchronous standby.
__stack_pacemaker_no_sync_standby: "synchronous_standby_names = ''"
# Records whether the synchronous standby also has all earlier commits.
__stack_pacemaker_caught_up_file: "{{ __stack_pacemaker_state }}/complete"
# For scripts that have the pinned settings in $session. Not exported there: PostgreSQL would pass them on to its own connections.
__stack_pacemaker_query: >-
  PGOPTIONS="$session" {{ postgresql_bin_directory }}/psql -XAtq -h /var/run/postgresql -p {{ postgresql_port }} -d postgres -c
# Flushes dirty buffers before a stop, while clients still work. If the shutdown checkpoint took minutes, the resource agent would
# escalate to an immediate shutdown. The second checkpoint writes what changed during the first.
__stack_pacemaker_before_stop: >-
  /usr/sbin/runuser -u postgres -- {{ __stack_pacemaker_psql }} -q -h /var/run/postgresql -p {{ postgresql_port | default(5432) }} -d postgres
  -c CHECKPOINT -c CHECKPOINT
# Terminates the queries that block WAL replay on a standby, as in plugins/module_utils/postgres/switchover.py.
__stack_pacemaker_cancel_conflicts_sql: >-
  SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
  WHERE backend_type = 'client backend' AND (xact_start IS NOT NULL OR state = 'disabled') AND pid <> pg_backend_pid()
  AND NOT starts_with(application_name, 'pgha') AND EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'
  AND (starts_with(wait_event, 'RecoveryConflict') OR wait_event_type IN ('Lock', 'BufferPin')))
# The resource agent connects under the node's name in lower case.
__stack_pacemaker_standby_names: "{{ pgha_topology.database | join(' ') | lower }}"
__stack_pacemaker_pg_ctl: /usr/local/sbin/pgha-pg-ctl
__stack_pacemaker_psql: /usr/local/sbin/pgha-psql
# How long to retry while PostgreSQL is out of connections. Less than the monitor timeout.
__stack_pacemaker_connect_seconds: 10
# The start timeout exceeds the 90 seconds after which files/pgsql moves a recovery to the background. The recovery itself gets a week.
__stack_pacemaker_start_seconds: 120
__stack_pacemaker_recovery_seconds: 604800
# A promotion ends when all WAL is replayed. Commits wait for the standby's flush, not its replay, which can be minutes behind after
# a bulk load. A timeout would abort the replay and start it again.
__stack_pacemaker_promote_seconds: 14400

# The password comes from the password file; no part of a connection string is a secret. files/pgsql adds the timeouts.
__stack_pacemaker_standby_conninfo: >-
  {{ ['passfile=' ~ postgresql_password_file, 'sslmode=verify-ca', 'sslrootcert=' ~ postgresql_config_directory ~ '/pgha-ca.crt',
  'connect_timeout=3', 'dbname=postgres'] | join(' ') }}
# For the queries of our scripts to the primary, which time out after five seconds.
__stack_pacemaker_conninfo: >-
  {{ __stack_pacemaker_standby_conninfo }} tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1 keepalives_count=3

# The VIPs that move with the primary.
__stack_pacemaker_primary_vips: >-
  {%- set found = [] -%}
  {%- for kind in ['write', 'replication'] if kind in pgha_topology.virtual -%}
  {%- set vip = pgha_topology.virtual[kind] -%}
  {%- set _ = found.append({'resource': kind ~ '-address', 'ip': vip.address, 'prefix': vip.prefix}) -%}
  {%- endfor -%}
  {{ found }}

# The resource agent's states for a streaming standby.
__stack_pacemaker_streaming_states: ['HS:sync', 'HS:async', 'HS:potential']

# The final states of a standby. With several standbys only one is synchronous, and it can be any of them.
__stack_pacemaker_must_be_synchronous: "{{ pgha_config.replication_mode == 'sync' and pgha_topology.database | length == 2 }}"
__stack_pacemaker_settled_states: "{{ ['HS:sync', 'HS:potential'] if __stack_pacemaker_must_be_synchronous | bool else __stack_pacemaker_streaming_states }}"

# Allowed sources per port when pgha_firewall is on. Corosync uses one port per link.
__stack_pacemaker_ports:
  - name: corosync
    protocol: udp
    ports: [5405-5412]
    sources: "{{ pgha_topology.database_addresses }}"
  - name: vote_host
    protocol: tcp
    ports: ["5403"]
    sources: "{{ pgha_topology.database_addresses }}"
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ pgha_topology.all_addresses + pgha_config.client_networks }}"

# An earlier run or the resource agent has changed files that the running PostgreSQL has not loaded.
__stack_pacemaker_reload_pending: >-
  {{ not ansible_check_mode and stack_pacemaker_discovered.postgres.running | default(false)
  and (stack_pacemaker_discovered.postgres.reload_pending or __stack_pacemaker_cib.adopted | default([]) | length > 0) }}

__stack_pacemaker_hardware: "{{ stack_pacemaker_discovered.crm.hardware | default('') }}"
__stack_pacemaker_attributes: "{{ stack_pacemaker_discovered.crm.node_attributes[inventory_hostname] | default({}) }}"
__stack_pacemaker_first_primary: "{{ pgha_data_plan.actions[inventory_hostname] in ['initialise', 'adopt'] }}"
__stack_pacemaker_changed_attributes: >-
  {{ ({} if __stack_pacemaker_hardware in ['', __stack_pacemaker_attributes['pgha-hardware'] | default('')]
  else {'pgha-hardware': __stack_pacemaker_hardware}) | combine({'pgha-data': 'ready'} if __stack_pacemaker_first_primary else {}) }}

# After how many seconds a lost node counts as reset by its watchdog; 0 if Pacemaker must not assume that.
__stack_pacemaker_watchdog_wait: "{{ common_pacemaker_watchdog_wait | default(0) if pgha_config.watchdog else 0 }}"
__stack_pacemaker_fenced: "{{ pgha_topology.fence_devices | length > 0 or pgha_config.watchdog | length > 0 }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
