---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_replica_state: /var/lib/pgha-replica
__common_replica_config:
  cluster: "{{ pgha_config.cluster_name }}"
  name: "{{ inventory_hostname }}"
  instance: "{{ __postgresql_instance }}"
  wal_directory: "{{ postgresql_wal_directory | default('', true) }}"
  tablespaces: "{{ postgresql_tablespace_directories }}"
  apply_delay_seconds: "{{ pgha_config.apply_delay[:-1] | int }}"
  max_rate: "{{ pgha_config.clone_max_rate }}"
  health_port: "{{ pgha_config.health_port }}"
  allowed: "{{ pgha_config.health_sources }}"
  peer:
    kind: cluster
    name: "{{ pgha_config.cluster_name }}"
    hosts: "{{ pgha_topology.replicas[inventory_hostname].sources }}"
    port: "{{ pgha_config.proxies.port }}"
    user: "{{ postgresql_replication_user }}"
    catalog_user: "{{ postgresql_rewind_user }}"
    sslrootcert: "{{ postgresql_config_directory }}/pgha-ca.crt"
    passfile: "{{ postgresql_password_file }}"

__common_replica_files:
  - {path: /etc/pgha, state: directory, mode: "0755"}
  - {path: "{{ __common_replica_state }}", state: directory, mode: "0755"}
  - {path: /etc/pgha/replica.json, mode: "0644", content: "{{ __common_replica_config | to_nice_json }}\n"}
  - path: /etc/systemd/system/pgha-replica.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-replica.service.j2') }}"
  - path: /etc/systemd/system/pgha-replica-health.service
    mode: "0644"
    content: >-
      {{ lookup('ansible.builtin.template', '../../common_node/templates/pgha-health.service.j2',
      template_vars={'__common_health_program': 'pgha-replica-health'}) }}
  - path: /etc/systemd/system/pgha-standby.service
    mode: "0644"
    content: >-
      {{ lookup('ansible.builtin.template', '../../common_site/templates/pgha-standby.service.j2',
      template_vars={'__common_standby_service': 'pgha-replica', '__common_standby_purpose': 'a read replica'}) }}

# Allowed sources per port when pgha_firewall is on.
__common_replica_ports:
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | string }}"]
    sources: "{{ pgha_topology.all_addresses + pgha_config.client_networks + pgha_config.proxies.addresses }}"
  - name: monitoring
    protocol: tcp
    ports: ["{{ pgha_config.health_port | string }}"]
    sources: "{{ pgha_config.health_sources }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
