---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the status of one database node, including the fence devices of its peer. Read-only.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Load the fence devices
  ansible.builtin.import_role:
    name: pgha.cluster.fencing
    tasks_from: devices
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"

- name: Read the status of PostgreSQL, pgha-agent and the peer's fence devices
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: agent
      postgres: "{{ __postgresql_instance }}"
      fence_devices: "{{ fencing_primitives }}"
      drift:
        stack: keepalived
        record: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
  register: __common_agent_observed
