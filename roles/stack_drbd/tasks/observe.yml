---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the status of one database node, including the fence devices of its peer. Read-only.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true
  when: not (__stack_drbd_unit | bool)

- name: Load the fence devices
  ansible.builtin.import_role:
    name: pgha.cluster.fencing
    tasks_from: devices
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"

- name: Read the status of the service, Pacemaker, the disk and the peer's fence devices
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: pacemaker
      postgres: "{{ omit if __stack_drbd_unit | bool else __postgresql_instance }}"
      unit: "{{ {'unit': pgha_config.service.unit, 'directory': pgha_config.service.directory} if __stack_drbd_unit | bool else omit }}"
      drbd: "{{ omit if __stack_drbd_shared | bool else __stack_drbd_resource }}"
      shared_disk: "{{ pgha_config.disk if __stack_drbd_shared | bool else omit }}"
      fence_devices: "{{ fencing_primitives }}"
      watchdog: "{{ pgha_config.watchdog | length > 0 }}"
      drift:
        stack: drbd
        record: "/var/lib/pgha-deploy-{{ pgha_config.cluster_name }}.json"
  register: stack_drbd_observed
