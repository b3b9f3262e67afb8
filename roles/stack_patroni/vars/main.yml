---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_patroni_layout: "{{ pgha_config.patroni_layout }}"
__stack_patroni_zookeeper: "{{ {} if pgha_config.etcd else __stack_patroni_layout.zookeeper }}"
__stack_patroni_settings: >-
  {{ pgha_config.patroni | pgha.cluster.patroni_settings(pgha_topology, mode=pgha_config.replication_mode,
  tolerance=pgha_timeouts.tolerance, rejoin=pgha_config.rejoin, postgresql=__postgresql_wanted,
  slots=pgha_config.peer.slots | default([]) + pgha_topology.replicas.values() | map(attribute='slot') | list) }}
__stack_patroni_action: "{{ pgha_data_plan.actions[inventory_hostname] }}"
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
    sources: "{{ pgha_topology.all_addresses + pgha_config.client_networks }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
