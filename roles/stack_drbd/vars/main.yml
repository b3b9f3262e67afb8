---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_drbd_topology: "{{ pgha_topology }}"
__stack_drbd_resource: "{{ drbd_resource | default('pgha') }}"
# A disk that both servers reach, in place of one that DRBD keeps alike on both.
__stack_drbd_shared: "{{ __stack_drbd_input_storage == 'shared' }}"
__stack_drbd_device: "{{ __stack_drbd_input_disk if __stack_drbd_shared | bool else '/dev/drbd' ~ drbd_minor | default(0) }}"
# In PostgreSQL's place a unit of systemd.
__stack_drbd_unit: "{{ __stack_drbd_input_service | length > 0 }}"
__stack_drbd_service: "{{ 'application' if __stack_drbd_unit | bool else 'postgresql' }}"
# The directory above PostgreSQL's own. What the device does not hold is not lost with it: the settings are on each server.
__stack_drbd_mount: "{{ __stack_drbd_input_service.directory if __stack_drbd_unit | bool else postgresql_data_directory | dirname }}"
# And where it is mounted to get its first content: not over what a service has already, which is copied from there.
__stack_drbd_first_mount: "{{ '/run/pgha-disk' if __stack_drbd_unit | bool else __stack_drbd_mount }}"
# By all servers together: the cluster manager of one may be stopped, or a server new.
__stack_drbd_configured: "{{ 'filesystem' in pgha_data_plan.resources }}"
__stack_drbd_replicated: "{{ 'disk' in pgha_data_plan.resources }}"
__stack_drbd_runs_unit: "{{ 'application' in pgha_data_plan.resources }}"
# Its name, while it knows no data: only then it asks whose they are that it finds.
__stack_drbd_new_cluster: "{{ __stack_drbd_input_cluster_name if pgha_data_plan.first else '' }}"
__stack_drbd_pg_ctl: /usr/local/sbin/pgha-pg-ctl
# As files/pgsql calls it.
__stack_drbd_psql: /usr/local/sbin/pgha-psql
__stack_drbd_reserved: "{{ fencing_primitives | selectattr('unfences') | list | length > 0 }}"
# A member that cannot put its key on the disk keeps the cluster from starting anything, on the healthy server too. A read
# past the cache, as sg_persist ends with success where the way to the disk has just broken.
__stack_drbd_waits_for: >-
  {{ 'dd iflag=direct bs=4096 count=1 status=none if=' ~ __stack_drbd_device if __stack_drbd_reserved | bool else '' }}
# What a stop would have to write, while clients go on, as with the stack pacemaker.
__stack_drbd_before_stop: >-
  {{ '' if __stack_drbd_unit | bool else '/usr/sbin/runuser -u postgres -- ' ~ __stack_drbd_psql ~ ' -q -h /var/run/postgresql -p '
  ~ postgresql_port | default(5432) ~ ' -d postgres -c CHECKPOINT -c CHECKPOINT' }}
# A recovery begins anew when it is cut off, and may have 64 GB of log to replay. One that has failed is over at once.
__stack_drbd_start_seconds: 14400
# And how long one that has ended its recovery may let nobody in.
__stack_drbd_answer_seconds: 60
__stack_drbd_active: "{{ stack_drbd_discovered.postgres.role | default('') == 'primary' }}"

# Who reaches which port when pgha_firewall is on. Corosync's port is one higher on each further link.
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
__stack_drbd_closed: >-
  {{ __stack_drbd_ports + ([] if __stack_drbd_unit | bool else __stack_drbd_ports_of_postgresql)
  + ([] if __stack_drbd_shared | bool else __stack_drbd_ports_of_disk) }}

# What the server calls itself. DRBD and its fence handler know servers by that.
__stack_drbd_called: "{{ ansible_facts['nodename'] | default(inventory_hostname) }}"
# Resources of DRBD that are none of this cluster's.
__stack_drbd_others: "{{ stack_drbd_discovered.disk.others | default([]) }}"
__stack_drbd_hardware: "{{ stack_drbd_discovered.crm.hardware | default('') }}"
__stack_drbd_attributes: "{{ stack_drbd_discovered.crm.node_attributes[inventory_hostname] | default({}) }}"

# The user's variables in canonical form. Read them only here: a task cannot rewrite a value that -e has set.
__stack_drbd_input_accept: "{{ pgha_accept | default(none) | pgha.cluster.normalise('accept') }}"
__stack_drbd_input_client_networks: "{{ pgha_client_networks | default(none) | pgha.cluster.normalise('client_networks') }}"
__stack_drbd_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__stack_drbd_input_disk: "{{ pgha_disk | pgha.cluster.normalise('disk') }}"
__stack_drbd_input_firewall: "{{ pgha_firewall | default(none) | pgha.cluster.normalise('firewall') }}"
__stack_drbd_input_keep_copy: "{{ pgha_keep_copy | default(none) | pgha.cluster.normalise('keep_copy') }}"
__stack_drbd_input_ping_targets: "{{ pgha_ping_targets | default(none) | pgha.cluster.normalise('ping_targets') }}"
__stack_drbd_input_primary: "{{ pgha_primary | pgha.cluster.normalise('primary') }}"
__stack_drbd_input_rebuild: "{{ pgha_rebuild | default(none) | pgha.cluster.normalise('rebuild') }}"
__stack_drbd_input_restart: "{{ pgha_restart | default(none) | pgha.cluster.normalise('restart') }}"
__stack_drbd_input_service: "{{ pgha_service | default(none) | pgha.cluster.normalise('service') }}"
__stack_drbd_input_stack: "{{ pgha_stack | pgha.cluster.normalise('stack') }}"
__stack_drbd_input_storage: "{{ pgha_storage | default(none) | pgha.cluster.normalise('storage') }}"
