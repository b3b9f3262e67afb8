---
# SPDX-License-Identifier: GPL-3.0-or-later
__failover_agent_user: pgha-agent
__failover_agent_readers: pgha-monitor
__failover_agent_program: /usr/bin/pgha-agent
__failover_agent_config_file: /etc/pgha/agent.json
__failover_agent_check: "{{ __failover_agent_program }} run --check-config --config %s"
__failover_agent_tls: /etc/pgha/agent
__failover_agent_etcd:
  members: "{{ failover_agent_etcd_members }}"
  port: "{{ failover_agent_etcd_port }}"
  ca: "{{ __failover_agent_tls }}/ca.crt"
  certificate: "{{ __failover_agent_tls }}/client.crt"
  key: "{{ __failover_agent_tls }}/client.key"
__failover_agent_unit: /etc/systemd/system/pgha-agent.service

# On Debian 13 ping has no capability of its own, and ping_group_range may exclude the agent. Without keepalived, the agent
# also moves the VIPs. It kills a hung PostgreSQL itself, because sudo may not start on that node.
__failover_agent_capabilities: "{{ ['CAP_NET_RAW', 'CAP_KILL'] + (['CAP_NET_ADMIN'] if failover_agent_stack == 'vote' else []) }}"

# Only for a play that calls this role with the variables of release 0.4.0, which assumed Debian's layout.
__failover_agent_label: "{{ failover_agent_unit | regex_replace('^.*@|[.]service$', '') }}"
__failover_agent_elects: "{{ failover_agent_nodes | length > 0 }}"
__failover_agent_config: "{{ __failover_agent_shared | combine(__failover_agent_election if __failover_agent_elects else __failover_agent_pair) }}"
__failover_agent_pair:
  peer: "{{ failover_agent_peer }}"
  peers: "{{ failover_agent_peers | product([failover_agent_port]) | map('list') | list }}"
  peer_slot: "{{ failover_agent_peer_slot }}"
  relay: "{{ failover_agent_relay }}"
  strict: "{{ failover_agent_strict }}"
  fencing: "{{ failover_agent_fencing }}"
__failover_agent_election:
  priority: "{{ failover_agent_priority }}"
  nodes: >-
    {%- set found = {} -%}
    {%- for name, node in failover_agent_nodes.items() -%}
    {%- set endpoints = node.addresses | product([failover_agent_port]) | map('list') | list -%}
    {%- set _ = found.update({name: {'endpoints': endpoints, 'address': node.address, 'zone': node.zone}}) -%}
    {%- endfor -%}
    {{ found }}
__failover_agent_shared:
  name: "{{ failover_agent_name }}"
  listen: "{{ failover_agent_listen | product([failover_agent_port]) | map('list') | list }}"
  secret: "{{ failover_agent_secret }}"
  stack: "{{ failover_agent_stack }}"
  instance:
    data_directory: "{{ failover_agent_data_directory }}"
    bin_directory: "{{ failover_agent_bin_directory }}"
    config_directory: "{{ failover_agent_config_directory or '/etc/postgresql/' ~ __failover_agent_label | replace('-', '/', 1) }}"
    socket_directory: "{{ failover_agent_socket_directory }}"
    port: "{{ failover_agent_postgresql_port }}"
    pid_file: "{{ failover_agent_pid_file or failover_agent_socket_directory ~ '/' ~ __failover_agent_label ~ '.pid' }}"
    unit: "{{ failover_agent_unit }}"
  state_directory: /var/lib/pgha-agent
  run_directory: /run/pgha-agent
  ping_targets: "{{ failover_agent_ping_targets }}"
  client_interface_address: "{{ failover_agent_client_address }}"
  addresses: "{{ failover_agent_addresses }}"
  conninfo: "{{ failover_agent_conninfo }}"
  slot: "{{ failover_agent_slot }}"
  cluster: "{{ failover_agent_cluster_name }}"
  hooks: "{{ failover_agent_hooks }}"
  lag_limit_bytes: "{{ failover_agent_lag_limit_bytes }}"
  off_means_no_power: >-
    {{ failover_agent_fence_devices | length > 0
    and failover_agent_fence_devices | map(attribute='off_means_no_power', default=false) is all }}
  etcd: "{{ __failover_agent_etcd if failover_agent_etcd_members else {} }}"
  tolerance: "{{ failover_agent_failure_tolerance_seconds }}"
  timing: "{{ {'fence_delay': failover_agent_fence_delay_seconds | float} | combine(failover_agent_timing) }}"

__failover_agent_files:
  - path: "{{ __failover_agent_program }}"
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-agent.j2') }}"
  - path: /usr/lib/pgha/pgha-agent-hand
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-agent-hand.j2') }}"
  - path: "{{ __failover_agent_unit }}"
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'pgha-agent.service.j2') }}"
  - {path: "{{ __failover_agent_config_file | dirname }}", state: directory, mode: "0755"}
  - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
  - path: /etc/needrestart/conf.d/pgha.conf
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'needrestart.conf.j2') }}"
__failover_agent_etcd_files:
  - {path: "{{ __failover_agent_tls }}", state: directory, mode: "0755"}
  - {path: "{{ __failover_agent_etcd.ca }}", mode: "0644", content: "{{ failover_agent_tls_ca_certificate }}"}
  - path: "{{ __failover_agent_tls }}/client"
    state: certificate
    owner: "{{ __failover_agent_user }}"
    group: "{{ __failover_agent_user }}"
    mode: "0600"
    certificate:
      names: ["DNS:{{ failover_agent_name }}"]
      ca_certificate: "{{ failover_agent_tls_ca_certificate }}"
      ca_key: "{{ failover_agent_tls_ca_key }}"
      renew: "{{ failover_agent_tls_renew }}"
__failover_agent_helper_files:
  - {path: /etc/pgha, state: directory, mode: "0755"}
  # The peer's fence devices. It holds no password, only the name of a file that does (see the fencing role).
  - path: /etc/pgha/fence.json
    mode: "0600"
    content: "{{ failover_agent_fence_devices | to_nice_json }}\n"
  # A syntax error here would disable sudo for every user.
  - path: /etc/sudoers.d/pgha-agent
    mode: "0440"
    content: "{{ lookup('ansible.builtin.template', 'sudoers.j2') }}"
    validate: "{{ '/usr/sbin/visudo -cf %s' if not ansible_check_mode or 'sudo' in (host_installed | default('')).split() else '' }}"
# Readable only by the agent: the secret in it is enough to make a standby promote.
__failover_agent_config_files:
  - path: "{{ __failover_agent_config_file }}"
    group: "{{ __failover_agent_user }}"
    mode: "0640"
    content: "{{ __failover_agent_config | to_nice_json }}\n"
    # An invalid file would stop both agents, and no node would have the write VIP.
    validate: "{{ __failover_agent_check }}"
    secret: true
