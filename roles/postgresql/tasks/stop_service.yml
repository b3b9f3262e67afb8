---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops a PostgreSQL that systemd or the operator has started, just before the cluster manager starts it. Pending settings such as
# listen_addresses then take effect, and systemd does not treat a later stop by the cluster manager as a failure.
- name: Stop PostgreSQL, and remove a configuration from its data directory
  pgha.cluster._node:
    call: postgres.provision.take_over
    with: {instance: "{{ __postgresql_instance }}"}
