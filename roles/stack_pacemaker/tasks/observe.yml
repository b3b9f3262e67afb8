---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the status of one database node, including the fence devices of its peers. Read-only.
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

- name: Read the status of PostgreSQL, Pacemaker and the peers' fence devices
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: pacemaker
      postgres: "{{ __postgresql_instance }}"
      fence_devices: "{{ fencing_primitives }}"
      watchdog: "{{ pgha_config.watchdog | length > 0 }}"
      drift:
        stack: pacemaker
        mode: "{{ pgha_config.replication_mode }}"
        vips: "{{ pgha_topology.virtual | list }}"
        record: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
  register: stack_pacemaker_observed
