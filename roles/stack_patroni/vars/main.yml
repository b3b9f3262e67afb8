---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_patroni_topology: "{{ pgha_topology }}"
__stack_patroni_layout: "{{ __stack_patroni_input_patroni | pgha.cluster.patroni_layout(__stack_patroni_topology) }}"
__stack_patroni_settings: >-
  {{ __stack_patroni_input_patroni | pgha.cluster.patroni_settings(__stack_patroni_topology, mode=__stack_patroni_input_replication_mode,
  tolerance=pgha_timeouts.tolerance, rejoin=__stack_patroni_input_rejoin, postgresql=__postgresql_wanted) }}
__stack_patroni_action: "{{ pgha_data_plan.actions[inventory_hostname] }}"
__stack_patroni_ctl: [/usr/bin/patronictl, --config-file, /etc/patroni/config.yml]
__stack_patroni_poolers: "{{ __pgha_all_poolers | default([]) }}"
__stack_patroni_addresses: "{{ __stack_patroni_layout.nodes.values() | list }}"

# Allowed sources per port when pgha_firewall is on.
__stack_patroni_ports:
  - name: patroni
    protocol: tcp
    ports: ["{{ __stack_patroni_layout.port }}"]
    sources: "{{ __stack_patroni_addresses }}"
  - name: zookeeper
    protocol: tcp
    ports: "{{ ([__stack_patroni_layout.zookeeper_port] + __stack_patroni_layout.ensemble_ports) | map('string') | list }}"
    sources: "{{ __stack_patroni_addresses | union(__stack_patroni_layout.zookeeper.values() | list) | sort }}"
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ __stack_patroni_topology.all_addresses + __stack_patroni_input_client_networks }}"

# Normalized user variables. Read them only here: a task cannot overwrite a value that -e has set.
__stack_patroni_input_client_networks: "{{ pgha_client_networks | pgha.cluster.normalise('client_networks') }}"
__stack_patroni_input_clone_max_rate: "{{ pgha_clone_max_rate | pgha.cluster.normalise('clone_max_rate') }}"
__stack_patroni_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
__stack_patroni_input_firewall: "{{ pgha_firewall | pgha.cluster.normalise('firewall') }}"
__stack_patroni_input_patroni: "{{ pgha_patroni | pgha.cluster.normalise('patroni') }}"
__stack_patroni_input_rebuild: "{{ pgha_rebuild | pgha.cluster.normalise('rebuild') }}"
__stack_patroni_input_rejoin: "{{ pgha_rejoin | pgha.cluster.normalise('rejoin') }}"
__stack_patroni_input_replication_mode: "{{ pgha_replication_mode | pgha.cluster.normalise('replication_mode') }}"
__stack_patroni_input_restart: "{{ pgha_restart | pgha.cluster.normalise('restart') }}"
