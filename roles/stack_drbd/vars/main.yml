---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_drbd_resource: "{{ drbd_resource | default('pgha') }}"
# A shared disk instead of DRBD.
__stack_drbd_shared: "{{ pgha_config.storage == 'shared' }}"
__stack_drbd_device: "{{ pgha_config.disk if __stack_drbd_shared | bool else '/dev/drbd' ~ drbd_minor | default(0) }}"
# A systemd unit instead of PostgreSQL.
__stack_drbd_unit: "{{ pgha_config.service | length > 0 }}"
__stack_drbd_service: "{{ 'application' if __stack_drbd_unit | bool else 'postgresql' }}"
__stack_drbd_exports: "{{ pgha_config.service.exports | default([]) if __stack_drbd_unit | bool else [] }}"
# The last member of the group, which also stops when any earlier member does.
__stack_drbd_last: "{{ 'write-address' if __stack_drbd_exports else __stack_drbd_service }}"
# The parent of the data directory. The configuration files are not on the disk: each node has its own.
__stack_drbd_mount: "{{ pgha_config.service.directory if __stack_drbd_unit | bool else postgresql_data_directory | dirname }}"
# The mount point during bootstrap. It must not hide the service's directory, which is copied from.
__stack_drbd_first_mount: "{{ '/run/pgha-disk' if __stack_drbd_unit | bool else __stack_drbd_mount }}"
# From all nodes together, because one may be new or have Pacemaker stopped.
__stack_drbd_configured: "{{ 'filesystem' in pgha_data_plan.resources }}"
__stack_drbd_replicated: "{{ 'disk' in pgha_data_plan.resources }}"
__stack_drbd_runs_unit: "{{ 'application' in pgha_data_plan.resources }}"
# Set only while the cluster has no data: only then is existing data on the disk checked for its cluster name.
__stack_drbd_new_cluster: "{{ pgha_config.cluster_name if pgha_data_plan.first else '' }}"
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
  {{ '' if __stack_drbd_unit | bool else '/usr/sbin/runuser -u postgres -- ' ~ __stack_drbd_psql ~ ' -q -h '
  ~ __postgresql_socket_directory ~ ' -p ' ~ postgresql_port | default(5432) ~ ' -d postgres -c CHECKPOINT -c CHECKPOINT' }}
# An aborted recovery starts over, and may have 64 GB of WAL to replay. A failed one ends immediately.
__stack_drbd_start_seconds: 14400
# How long PostgreSQL may reject connections after its recovery.
__stack_drbd_connect_seconds: 60
__stack_drbd_active: "{{ stack_drbd_discovered.postgres.role | default('') == 'primary' }}"

# Allowed sources per port when pgha_firewall is on. Corosync uses one port per link.
__stack_drbd_ports:
  - name: corosync
    protocol: udp
    ports: [5405-5412]
    sources: "{{ pgha_topology.database_addresses }}"
  - name: vote_host
    protocol: tcp
    ports: ["5403"]
    sources: "{{ pgha_topology.database_addresses }}"
__stack_drbd_ports_of_postgresql:
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ pgha_topology.all_addresses + pgha_config.client_networks }}"
__stack_drbd_ports_of_disk:
  - name: drbd
    protocol: tcp
    ports: ["{{ drbd_port | default(7788) }}"]
    sources: "{{ pgha_topology.database_addresses }}"
__stack_drbd_firewall: >-
  {{ __stack_drbd_ports + ([] if __stack_drbd_unit | bool else __stack_drbd_ports_of_postgresql)
  + ([] if __stack_drbd_shared | bool else __stack_drbd_ports_of_disk) }}

# Each node's disk as its last inspection found it.
__stack_drbd_inspection: "{{ '__stack_drbd_shared_disk' if __stack_drbd_shared | bool else '__drbd_prepared' }}"
__stack_drbd_disks: >-
  {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars) | map(attribute=__stack_drbd_inspection ~ '.server', default={})))
  | dict2items(key_name='name', value_name='device') }}

# DRBD and its fence-peer handler identify nodes by host name.
__stack_drbd_hostname: "{{ ansible_facts['nodename'] | default(inventory_hostname) }}"
# DRBD resources that do not belong to this cluster.
__stack_drbd_foreign_resources: "{{ stack_drbd_discovered.disk.others | default([]) }}"
__stack_drbd_hardware: "{{ stack_drbd_discovered.crm.hardware | default('') }}"
__stack_drbd_attributes: "{{ stack_drbd_discovered.crm.node_attributes[inventory_hostname] | default({}) }}"

# After how many seconds a lost node counts as reset by its watchdog; 0 if Pacemaker must not assume that.
__stack_drbd_watchdog_wait: "{{ common_pacemaker_watchdog_wait.seconds | default(0) if pgha_config.watchdog else 0 }}"
__stack_drbd_fenced: "{{ pgha_topology.fence_devices | length > 0 or pgha_config.watchdog | length > 0 }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
