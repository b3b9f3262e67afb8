---
# SPDX-License-Identifier: GPL-3.0-or-later
# The timeouts of a standby's connection, for the running one and (in the file that files/pgsql reads) for the next start.
# Corosync has to detect a lost node before the primary drops its standby. So they grow before the token and shrink after it.
- name: Put the timeouts of the replication connection in effect
  pgha.cluster.pg_conninfo:
    data_directory: "{{ postgresql_data_directory }}"
    port: "{{ postgresql_port }}"
    owner: postgres
    options: "{{ stack_pacemaker_timeouts.conninfo }}"
    file: /etc/pgha/standby.conninfo
    only_longer: "{{ __stack_pacemaker_before_corosync | default(false) }}"
