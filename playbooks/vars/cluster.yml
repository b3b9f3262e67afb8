---
# SPDX-License-Identifier: GPL-3.0-or-later
# What every playbook derives from the inventory, evaluated where it is used.
pgha_servers: >-
  {{ hostvars | pgha.cluster.servers(groups['pgha_database'] | default([]), groups['pgha_vote'] | default([]),
  pgha_leaving | default('')) }}
# Worked out of every server's variables; a long playbook does that once, and keeps it as a fact of the same name. (A condition
# here would not do: Jinja looks up every name of an expression, whichever branch it takes.) A server keeps the number by which
# the cluster knows it, once the playbook has looked at the servers.
pgha_topology: >-
  {{ pgha_servers | pgha.cluster.topology(pgha_networks, pgha_virtual_addresses,
  hostvars | pgha.cluster.node_ids(groups['pgha_database'], pgha_stack)) }}
# As a server sees it: the controller has no inventory_dir, by which an inventory names the place.
# And whole: one task knows ~ and another one does not, and each looks from another directory.
pgha_secrets_file: >-
  {{ hostvars[groups['pgha_database'] | first].pgha_secrets_file | expanduser | realpath
  if hostvars[groups['pgha_database'] | first].pgha_secrets_file else '' }}
pgha_secrets: "{{ hostvars['localhost']['secrets_values'] }}"

# Not left to an ansible.cfg, which an installed collection does not bring along: a user who is not root could not hand the files
# of a task over to postgres, and the first deploy would end where PostgreSQL's tasks begin.
ansible_pipelining: true
# Where the role host has placed what keeps modules compiled (docs/adr/bytecode.md). Until then, Python finds nothing there.
pgha_module_environment:
  PYTHONPATH: /usr/local/lib/pgha/python

# PostgreSQL, the same under every stack.
postgresql_managed: true
postgresql_settings: "{{ pgha_postgresql_settings | default({}) }}"
postgresql_client_networks: "{{ pgha_client_networks | default([]) }}"
postgresql_server_addresses: "{{ pgha_topology.database_addresses }}"
postgresql_replication_password: "{{ pgha_secrets.replication_password }}"
postgresql_rewind_password: "{{ pgha_secrets.rewind_password }}"
postgresql_monitor_password: "{{ pgha_secrets.monitor_password }}"
postgresql_tls_ca_certificate: "{{ pgha_secrets.tls_ca_certificate }}"
postgresql_tls_ca_key: "{{ pgha_secrets.tls_ca_key }}"
postgresql_tls_names: "{{ pgha_topology.certificate_names[inventory_hostname] }}"

# What the status compares with.
pgha_expected:
  cluster: "{{ pgha_cluster_name }}"
  stack: "{{ pgha_stack }}"
  mode: "{{ pgha_replication_mode | default('sync') }}"
  virtual: "{{ pgha_virtual_addresses }}"
  vote: "{{ pgha_topology.vote or '' }}"
  fenced: "{{ pgha_topology.fence_devices | map(attribute='server') | unique }}"
  accept_split_brain: "{{ pgha_accept_split_brain | default(false) }}"
  command: >-
    {{ playbook_dir | pgha.cluster.how_to_call(ansible_playbook_python | dirname ~ '/ansible-playbook',
    ansible_inventory_sources, pgha_playbook_options | default(''), lookup('ansible.builtin.env', 'PWD')) }}
