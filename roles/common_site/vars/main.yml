---
# SPDX-License-Identifier: GPL-3.0-or-later
__common_site_peer: "{{ pgha_config.peer }}"
__common_site_ours: "{{ __common_site_peer.kind == 'cluster' }}"
__common_site_directory: /etc/pgha/site
__common_site_ca: "{{ (pgha_secrets.tls_ca_certificate ~ pgha_config.authorities if __common_site_ours else '') ~ __common_site_peer.ca }}"
__common_site_config:
  cluster: "{{ pgha_config.cluster_name }}"
  name: "{{ inventory_hostname }}"
  nodes: "{{ pgha_topology.database | sort }}"
  manager: "{{ pgha_config.capabilities.manager }}"
  instance: "{{ __postgresql_instance }}"
  wal_directory: "{{ postgresql_wal_directory | default('', true) }}"
  tablespaces: "{{ postgresql_tablespace_directories }}"
  apply_delay_seconds: "{{ __common_site_peer.apply_delay_seconds }}"
  rewinds: "{{ pgha_config.rejoin != 'manual' }}"
  max_rate: "{{ pgha_config.clone_max_rate }}"
  peer:
    kind: "{{ __common_site_peer.kind }}"
    name: "{{ __common_site_peer.name }}"
    hosts: "{{ __common_site_peer.hosts }}"
    port: "{{ __common_site_peer.port | default(postgresql_port) | int }}"
    user: "{{ __common_site_peer.user | default(postgresql_replication_user) }}"
    catalog_user: "{{ postgresql_rewind_user if __common_site_ours else '' }}"
    sslmode: "{{ __common_site_peer.sslmode }}"
    sslrootcert: "{{ __common_site_directory ~ '/ca.crt' if __common_site_ca else '' }}"
    passfile: "{{ postgresql_password_file if __common_site_ours else __common_site_directory ~ '/pgpass' }}"
    pgbackrest_config: "{{ __common_site_directory }}/pgbackrest.conf"

__common_site_files:
  - {path: "{{ __common_site_directory }}", state: directory, mode: "0755"}
  - {path: /var/lib/pgha-site, state: directory, mode: "0755"}
  - {path: /etc/pgha/site.json, mode: "0644", content: "{{ __common_site_config | to_nice_json }}\n"}
  - {path: "{{ __common_site_directory }}/ca.crt", mode: "0644", content: "{{ __common_site_ca }}"}
  - path: /etc/systemd/system/pgha-site.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-site.service.j2') }}"
  - path: /etc/systemd/system/pgha-standby.service
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-standby.service.j2') }}"
__common_site_credentials:
  - path: "{{ __common_site_directory }}/pgpass"
    owner: postgres
    mode: "0600"
    secret: true
    content: "{{ {__common_site_peer.user: __common_site_peer.password} | pgha.cluster.pgpass if 'user' in __common_site_peer else '' }}\n"
  - path: "{{ __common_site_directory }}/pgbackrest.conf"
    group: postgres
    mode: "0640"
    secret: true
    content: "{{ lookup('ansible.builtin.template', 'pgbackrest.conf.j2') }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
