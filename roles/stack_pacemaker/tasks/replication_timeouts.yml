---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets the timeouts of the standby's connection, both for the running server and, in the file that pgha-guard reads, for the next start.
# Corosync must detect a lost node before the primary drops its standby, so they are raised before the token timeout and lowered after it.
- name: Apply the replication timeouts
  pgha.cluster._node:
    call: postgres.provision.set_standby_timeouts
    with:
      instance: {data_directory: "{{ postgresql_data_directory }}", port: "{{ postgresql_port }}"}
      options: "{{ stack_pacemaker_timeouts.conninfo }}"
      file: /etc/pgha/standby.conninfo
      only_longer: "{{ __stack_pacemaker_before_corosync | default(false) }}"
  when: __postgresql_deployed | default(true)
