---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install and configure Patroni
  ansible.builtin.include_role:
    name: pgha.cluster.patroni
  vars:
    patroni_scope: "{{ pgha_config.cluster_name }}"
    patroni_nodes: "{{ __stack_patroni_layout.nodes }}"
    patroni_port: "{{ __stack_patroni_layout.port }}"
    patroni_zookeeper: "{{ __stack_patroni_zookeeper }}"
    patroni_etcd: "{{ pgha_config.etcd_layout.members | default({}) }}"
    patroni_etcd_port: "{{ pgha_config.etcd.port | default(2479) }}"
    patroni_zookeeper_port: "{{ __stack_patroni_layout.zookeeper_port }}"
    # Strict mode follows in `start`: it would block the creation of the roles that the first standby needs.
    patroni_bootstrap: "{{ __stack_patroni_settings | combine({'synchronous_mode_strict': false}) }}"
    # With one standby it gains nothing, and a new primary would first wait for its predecessor.
    patroni_quorum: "{{ pgha_config.patroni.quorum | default(true) and pgha_topology.database | length > 2 }}"
    patroni_promotion_slots: "{{ pgha_topology.slots | dict2items | rejectattr('key', 'eq', inventory_hostname) | map(attribute='value') }}"
    patroni_postgresql:
      address: "{{ pgha_topology.peers[inventory_hostname] }}"
      port: "{{ postgresql_port }}"
      data_directory: "{{ postgresql_data_directory }}"
      bin_directory: "{{ postgresql_bin_directory }}"
      config_directory: "{{ postgresql_config_directory }}"
      socket_directories: "{{ __postgresql_wanted.unix_socket_directories }}"
      replication_user: "{{ postgresql_replication_user }}"
      rewind_user: "{{ postgresql_rewind_user }}"
      session: "{{ __postgresql_session }}"
      home: "{{ postgresql_password_file | dirname }}"
      mounts: "{{ __postgresql_mounts }}"
      ident_file: "{{ __postgresql_wanted.ident_file | default('') }}"
      limits: "{{ __postgresql_limits.systemd }}"
    patroni_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
    patroni_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
    patroni_tls_renew: "{{ postgresql_tls_renew }}"
