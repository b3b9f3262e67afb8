---
# SPDX-License-Identifier: GPL-3.0-or-later
# One call to the drill's client, with `__pgha_drill_state`.
- name: "Control the drill's client: {{ __pgha_drill_state }}"
  pgha.cluster.drill_traffic:
    state: "{{ __pgha_drill_state }}"
    directory: "~/.ansible/pgha-drill-{{ __pgha_cluster_name }}"
    address: "{{ __pgha_virtual_addresses.write if 'write' in __pgha_virtual_addresses else __pgha_proxies.nodes.values() | join(',') }}"
    port: "{{ postgresql_port | default(5432) }}"
    password: "{{ hostvars['localhost']['__pgha_drill_password'] }}"
    nodes: "{{ pgha_topology.hosts | selectattr('name', 'in', pgha_topology.database) | items2dict(key_name='name', value_name='address') }}"
    streaming: "{{ (__pgha_stack | pgha.cluster.capabilities).streaming }}"
    fault: "{{ __pgha_drill_fault | default('') }}"
    node: "{{ __pgha_drill_victim | default('') }}"
  register: __pgha_drill_traffic
  delegate_to: "{{ __pgha_drill_client }}"
  run_once: true
  vars:
    ansible_become: false
    ansible_python_interpreter: >-
      {{ ansible_playbook_python if __pgha_drill_client == 'localhost'
      else hostvars[__pgha_drill_client]['ansible_python_interpreter'] | default('auto_silent') }}
