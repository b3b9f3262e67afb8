---
# SPDX-License-Identifier: GPL-3.0-or-later
# The public names of these settings apply to both stacks. The fallbacks serve the vote stack, and equal the defaults of stack_keepalived.
__common_agent_port: "{{ stack_keepalived_agent_port | default(5480) }}"
__common_agent_relay: "{{ stack_keepalived_relay | default([]) }}"
__common_agent_timeouts: "{{ stack_keepalived_timeouts | default(none | pgha.cluster.timeouts(stack='keepalived')) }}"
# The node state, as the stack role has stored it.
__common_agent_discovered: "{{ lookup('ansible.builtin.vars', 'stack_' ~ pgha_config.stack ~ '_discovered', default={}) }}"

__common_agent_elects: "{{ pgha_config.capabilities.election }}"
# Otherwise keepalived does.
__common_agent_moves_vips: "{{ __common_agent_elects or __common_agent_relay | length > 0 }}"
# The other node of a pair.
__common_agent_peer: "{{ '' if __common_agent_elects else pgha_topology.database | difference([inventory_hostname]) | first }}"
# The addresses of each node, in the same order on all, and its address on the client network.
__common_agent_addresses: "{{ pgha_topology.nodes | items2dict(key_name='name', value_name='addresses') }}"
__common_agent_public: "{{ pgha_topology.hosts | items2dict(key_name='name', value_name='address') }}"
__common_agent_fenced: "{{ pgha_topology.fence_devices | map(attribute='server') | unique }}"
__common_agent_unit: "{{ __postgresql_unit }}"
__common_agent_run_directory: /run/pgha-agent

# These settings override the operator's. Only pgha-agent sets synchronous_standby_names: a value here would take effect when
# the agent lets the primary run without a synchronous standby.
__common_agent_settings: >-
  {{ pgha_config.postgresql_settings
  | combine(failover_agent_postgresql_settings | default({}), {'synchronous_standby_names': '', 'synchronous_commit': 'on'}) }}

# primary_conninfo of this node. It holds no secret: the password is in the password file. The timeouts derive from the failure tolerance.
# With an election, pgha-agent adds the primary and its own name.
__common_agent_conninfo: >-
  {{ ['' if __common_agent_elects else 'host=' ~ pgha_topology.peers[__common_agent_peer] ~ ' port=' ~ postgresql_port,
  'user=' ~ postgresql_replication_user, '' if __common_agent_elects else 'application_name=' ~ inventory_hostname,
  'passfile=' ~ postgresql_password_file,
  'sslmode=verify-ca', 'sslrootcert=' ~ postgresql_config_directory ~ '/pgha-ca.crt', 'connect_timeout=3', 'dbname=postgres',
  __common_agent_timeouts.conninfo] | select | join(' ') }}

# All nodes of an election.
__common_agent_nodes: >-
  {%- set found = {} -%}
  {%- for name, addresses in __common_agent_addresses.items() if __common_agent_elects -%}
  {%- set _ = found.update({name: {'addresses': addresses, 'address': pgha_topology.peers[name], 'zone': pgha_topology.zones.get(name, '')}}) -%}
  {%- endfor -%}
  {{ found }}

# The write VIP and the read VIP, where there are any.
__common_agent_vips: >-
  {%- set found = [] -%}
  {%- for kind in ['write', 'read'] if kind in pgha_topology.virtual -%}
  {%- set vip = pgha_topology.virtual[kind] -%}
  {%- set _ = found.append({'kind': kind, 'ip': vip.address, 'prefix': vip.prefix}) -%}
  {%- endfor -%}
  {{ found }}
__common_agent_vip_addresses: "{{ __common_agent_vips | map(attribute='ip') }}"

# Allowed sources per port when pgha_firewall is on.
__common_agent_ports: >-
  {{ __common_agent_own_ports + (__common_agent_relay_ports if __common_agent_relay else []) + pgha_config.etcd_layout.firewall | default([]) }}
__common_agent_own_ports:
  - name: failover_agent
    protocol: udp
    ports: ["{{ __common_agent_port }}"]
    sources: "{{ pgha_topology.database_addresses }}"
  - name: postgresql
    protocol: tcp
    ports: ["{{ postgresql_port | default(5432) }}"]
    sources: "{{ pgha_topology.all_addresses + pgha_config.client_networks }}"
__common_agent_relay_ports:
  - name: vote_relay
    protocol: tcp
    ports: ["{{ __common_agent_relay | last }}"]
    sources: "{{ pgha_topology.database_addresses }}"

# What the local pgha-agent reported during `discover`: a ManagerReport.
__common_agent_report: "{{ __common_agent_discovered.crm.report | default({}) }}"
__common_agent_action: "{{ pgha_data_plan.actions[inventory_hostname] }}"
__common_agent_first_primary: "{{ __common_agent_action in ['initialise', 'adopt'] }}"
__common_agent_was_down: >-
  {{ pgha_data_plan.actions.values() | unique | list == ['keep'] and not __common_agent_report.members | default([]) | selectattr('promoted') | list
  and __common_agent_discovered.postgres.role | default('') != 'primary' }}
__common_agent_is_primary: >-
  {{ inventory_hostname in __common_agent_recovered.promoted if __common_agent_recovered.promoted | default([])
  else __common_agent_first_primary | bool or __common_agent_report.own.claims_primary | default(false) }}

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
