---
# SPDX-License-Identifier: GPL-3.0-or-later
# One call to the drill's client, with `__pgha_drill_state`.
- name: "Control the drill's client: {{ __pgha_drill_state }}"
  pgha.cluster.drill_traffic:
    state: "{{ __pgha_drill_state }}"
    directory: "~/.ansible/pgha-drill-{{ pgha_config.cluster_name }}"
    address: "{{ pgha_config.virtual_addresses.write if 'write' in pgha_config.virtual_addresses else pgha_config.proxies.nodes.values() | join(',') }}"
    port: "{{ postgresql_port | default(5432) }}"
    password: "{{ hostvars['localhost']['__pgha_drill_password'] }}"
    nodes: "{{ pgha_topology.hosts | selectattr('name', 'in', pgha_topology.database) | items2dict(key_name='name', value_name='address') }}"
    streaming: "{{ pgha_config.capabilities.streaming }}"
    fault: "{{ __pgha_drill_fault | default('') }}"
    node: "{{ __pgha_drill_victim | default('') }}"
  register: __pgha_drill_traffic
  delegate_to: "{{ pgha_config.drill_client }}"
  run_once: true
  vars:
    ansible_become: false
    ansible_python_interpreter: >-
      {{ ansible_playbook_python if pgha_config.drill_client == 'localhost'
      else hostvars[pgha_config.drill_client]['ansible_python_interpreter'] | default('auto_silent') }}
