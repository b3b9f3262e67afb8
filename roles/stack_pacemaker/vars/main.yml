---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_pacemaker_virtual: "{{ pgha_topology.virtual.values() | map(attribute='address') }}"

__stack_pacemaker_agent: /usr/lib/ocf/resource.d/pgha/pgsql
__stack_pacemaker_guard: /usr/local/sbin/pgha-guard
__stack_pacemaker_settings:
  name: "{{ inventory_hostname }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  addresses: "{{ pgha_topology.peers }}"
  priority: "{{ pgha_config.failover_priority }}"
  mode: "{{ pgha_config.replication_mode }}"
  tolerance: "{{ stack_pacemaker_timeouts.tolerance }}"
  hang_seconds: "{{ 30 + stack_pacemaker_timeouts.pacemaker.extra_seconds }}"
  watchdog: "{{ pgha_config.watchdog | length > 0 }}"
  conninfo: user={{ postgresql_replication_user }} {{ __stack_pacemaker_standby_conninfo }}
__stack_pacemaker_agent_files:
  - {path: "{{ __stack_pacemaker_state }}", state: directory, owner: postgres, group: postgres, mode: "0700"}
  - {path: /etc/pgha, state: directory, mode: "0755"}
  - {path: /etc/pgha/pgsql.json, mode: "0644", content: "{{ __stack_pacemaker_settings | to_nice_json }}\n"}
  - {path: /etc/systemd/system/pacemaker.service.d, state: directory, mode: "0755"}
  - path: /etc/systemd/system/pacemaker.service.d/pgha-data.conf
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-data.conf.j2') }}"
__stack_pacemaker_guard_files:
  - path: /etc/systemd/system/pgha-guard.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-guard.service.j2') }}"
# The directory of PGSQL.lock and of the replication settings. Not configurable: postgresql.conf would keep including a stale file.
__stack_pacemaker_state: /var/lib/pgha
# Flushes dirty buffers before a stop, while clients still work. If the shutdown checkpoint took minutes, the resource agent would
# escalate to an immediate shutdown. The second checkpoint writes what changed during the first.
__stack_pacemaker_session: "{{ postgresql_version | pgha.cluster.session_options }}"
__stack_pacemaker_before_stop: >-
  /usr/sbin/runuser -u postgres -- /usr/bin/env {{ ('PGOPTIONS=' ~ __stack_pacemaker_session) | to_json }} /usr/bin/psql -Xq
  -h {{ __postgresql_socket_directory }} -p {{ postgresql_port }} -d postgres -c CHECKPOINT -c CHECKPOINT
__stack_pacemaker_start_seconds: 120
# A promotion ends when all WAL is replayed. Commits wait for the standby's flush, not its replay, which can be minutes behind after
# a bulk load. A timeout would abort the replay and start it again.
__stack_pacemaker_promote_seconds: 14400

# The password comes from the password file; no part of a connection string is a secret. pgha-guard adds the timeouts.
__stack_pacemaker_standby_conninfo: >-
  {{ ['passfile=' ~ postgresql_password_file, 'sslmode=verify-ca', 'sslrootcert=' ~ postgresql_config_directory ~ '/pgha-ca.crt',
  'connect_timeout=3', 'dbname=postgres'] | join(' ') }}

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

__stack_pacemaker_promoted_here: "{{ inventory_hostname in stack_pacemaker_discovered.crm.promoted | default([]) }}"

__stack_pacemaker_hardware: "{{ stack_pacemaker_discovered.crm.hardware | default('') }}"
__stack_pacemaker_attributes: "{{ stack_pacemaker_discovered.crm.node_attributes[inventory_hostname] | default({}) }}"
__stack_pacemaker_first_primary: "{{ pgha_data_plan.actions[inventory_hostname] in ['initialise', 'adopt'] }}"
__stack_pacemaker_changed_attributes: >-
  {{ ({} if __stack_pacemaker_hardware in ['', __stack_pacemaker_attributes['pgha-hardware'] | default('')]
  else {'pgha-hardware': __stack_pacemaker_hardware}) | combine({'pgha-data': 'ready'} if __stack_pacemaker_first_primary else {}) }}

# After how many seconds a lost node counts as reset by its watchdog; 0 if Pacemaker must not assume that.
__stack_pacemaker_watchdog_wait: "{{ common_pacemaker_watchdog_wait.seconds | default(0) if pgha_config.watchdog else 0 }}"
__stack_pacemaker_fenced: "{{ pgha_topology.fence_devices | length > 0 or pgha_config.watchdog | length > 0 }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
