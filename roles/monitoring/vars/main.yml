---
# SPDX-License-Identifier: GPL-3.0-or-later
__monitoring_wanted: "{{ __monitoring_exporters | selectattr('wanted') }}"
__monitoring_password_file: /etc/pgha/postgres-exporter.password
__monitoring_sudoers: /etc/sudoers.d/pgha-exporter
__monitoring_wrappers: /usr/local/lib/pgha/exporter
# The commands of the HA cluster exporter that need root.
__monitoring_commands:
  crm_mon: -X --inactive
  cibadmin: --query --local
  corosync-cfgtool: -s
  corosync-quorumtool: -p
