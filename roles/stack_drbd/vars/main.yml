---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_drbd_topology: "{{ pgha_topology }}"
__stack_drbd_resource: "{{ drbd_resource | default('pgha') }}"
# A shared disk instead of DRBD.
__stack_drbd_shared: "{{ __stack_drbd_input_storage == 'shared' }}"
__stack_drbd_device: "{{ __stack_drbd_input_disk if __stack_drbd_shared | bool else '/dev/drbd' ~ drbd_minor | default(0) }}"
# A systemd unit instead of PostgreSQL.
__stack_drbd_unit: "{{ __stack_drbd_input_service | length > 0 }}"
__stack_drbd_service: "{{ 'application' if __stack_drbd_unit | bool else 'postgresql' }}"
__stack_drbd_exports: "{{ __stack_drbd_input_service.exports | default([]) if __stack_drbd_unit | bool else [] }}"
# The last member of the group, which also stops when any earlier member does.
__stack_drbd_last: "{{ 'write-address' if __stack_drbd_exports else __stack_drbd_service }}"
# The parent of the data directory. The configuration files are not on the disk: each node has its own.
__stack_drbd_mount: "{{ __stack_drbd_input_service.directory if __stack_drbd_unit | bool else postgresql_data_directory | dirname }}"
# The mount point during bootstrap. It must not hide the service's directory, which is copied from.
__stack_drbd_first_mount: "{{ '/run/pgha-disk' if __stack_drbd_unit | bool else __stack_drbd_mount }}"
# From all nodes together, because one may be new or have Pacemaker stopped.
__stack_drbd_configured: "{{ 'filesystem' in pgha_data_plan.resources }}"
__stack_drbd_replicated: "{{ 'disk' in pgha_data_plan.resources }}"
__stack_drbd_runs_unit: "{{ 'application' in pgha_data_plan.resources }}"
# Set only while the cluster has no data: only then is existing data on the disk checked for its cluster name.
__stack_drbd_new_cluster: "{{ __stack_drbd_input_cluster_name if pgha_data_plan.first else '' }}"
__stack_drbd_pg_ctl: /usr/local/sbin/pgha-pg-ctl
# The path that files/pgsql calls.
__stack_drbd_psql: /usr/local/sbin/pgha-psql
__stack_drbd_reserved: "{{ fencing_primitives | selectattr('unfences') | list | length > 0 }}"
# A member that cannot register its key on the disk blocks all resource starts, on the healthy node too. This uses a direct read,
# because sg_persist still succeeds right after the path to the disk has failed.
__stack_drbd_waits_for: >-
  {{ 'dd iflag=direct bs=4096 count=1 status=none if=' ~ __stack_drbd_device if __stack_drbd_reserved | bool else '' }}
# Flushes dirty buffers before a stop, while clients still work, as in the pacemaker stack.
__stack_drbd_before_stop: >-
  {{ '' if __stack_drbd_unit | bool else '/usr/sbin/runuser -u postgres -- ' ~ __stack_drbd_psql ~ ' -q -h /var/run/postgresql -p '
  ~ postgresql_port | default(5432) ~ ' -d postgres -c CHECKPOINT -c CHECKPOINT' }}
# An aborted recovery starts over, and may have 64 GB of WAL to replay. A failed one ends immediately.
__stack_drbd_start_seconds: 14400
# How long PostgreSQL may reject connections after its recovery.
__stack_drbd_connect_seconds: 60
__stack_drbd_active: "{{ stack_drbd_discovered.postgres.role | default('') == 'primary' }}"
# An interrupted run has written files that the running PostgreSQL has not loaded, and this run notifies no handler.
__stack_drbd_reload_pending: >-
  {{ not ansible_check_mode and stack_drbd_discovered.postgres.running | default(false) and stack_drbd_discovered.postgres.reload_pending }}

# Allowed sources per port when pgha_firewall is on. Corosync uses one port per link.
__stack_drbd_ports:
  - name: corosync
    protocol: udp
    ports: [5405-5412]
    sources: "{{ __stack_drbd_topology.database_addresses }}"
  - name: vote_host
    protocol: tcp
    ports: ["5403"]
    sources: "{{ __stack_drbd_topology.database_addresses }}"
__stack_drbd_ports_of_postgresql:
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ __stack_drbd_topology.all_addresses + __stack_drbd_input_client_networks }}"
__stack_drbd_ports_of_disk:
  - name: drbd
    protocol: tcp
    ports: ["{{ drbd_port | default(7788) }}"]
    sources: "{{ __stack_drbd_topology.database_addresses }}"
__stack_drbd_firewall: >-
  {{ __stack_drbd_ports + ([] if __stack_drbd_unit | bool else __stack_drbd_ports_of_postgresql)
  + ([] if __stack_drbd_shared | bool else __stack_drbd_ports_of_disk) }}

# DRBD and its fence-peer handler identify nodes by host name.
__stack_drbd_hostname: "{{ ansible_facts['nodename'] | default(inventory_hostname) }}"
# DRBD resources that do not belong to this cluster.
__stack_drbd_foreign_resources: "{{ stack_drbd_discovered.disk.others | default([]) }}"
__stack_drbd_hardware: "{{ stack_drbd_discovered.crm.hardware | default('') }}"
__stack_drbd_attributes: "{{ stack_drbd_discovered.crm.node_attributes[inventory_hostname] | default({}) }}"

# After how many seconds a lost node counts as reset by its watchdog; 0 if Pacemaker must not assume that.
__stack_drbd_watchdog_wait: "{{ common_pacemaker_watchdog_wait | default(0) if __stack_drbd_input_watchdog else 0 }}"
__stack_drbd_fenced: "{{ __stack_drbd_topology.fence_devices | length > 0 or __stack_drbd_input_watchdog | length > 0 }}"
__stack_drbd_poolers: "{{ __pgha_all_poolers | default([]) }}"

# Normalized user variables. Read them only here: a task cannot overwrite a value that -e has set.
__stack_drbd_input_accept: "{{ pgha_accept | pgha.cluster.normalise('accept') }}"
__stack_drbd_input_client_networks: "{{ pgha_client_networks | pgha.cluster.normalise('client_networks') }}"
__stack_drbd_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__stack_drbd_input_disk: "{{ pgha_disk | pgha.cluster.normalise('disk') }}"
__stack_drbd_input_firewall: "{{ pgha_firewall | pgha.cluster.normalise('firewall') }}"
__stack_drbd_input_keep_copy: "{{ pgha_keep_copy | pgha.cluster.normalise('keep_copy') }}"
__stack_drbd_input_ping_targets: "{{ pgha_ping_targets | pgha.cluster.normalise('ping_targets') }}"
__stack_drbd_input_primary: "{{ pgha_primary | pgha.cluster.normalise('primary') }}"
__stack_drbd_input_rebuild: "{{ pgha_rebuild | pgha.cluster.normalise('rebuild') }}"
__stack_drbd_input_restart: "{{ pgha_restart | pgha.cluster.normalise('restart') }}"
__stack_drbd_input_service: "{{ pgha_service | pgha.cluster.normalise('service') }}"
__stack_drbd_input_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"
__stack_drbd_input_storage: "{{ pgha_storage | pgha.cluster.normalise('storage') }}"
__stack_drbd_input_watchdog: "{{ pgha_watchdog | pgha.cluster.normalise('watchdog') }}"
