---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the state of one database node, its disk and its view of the cluster. Read-only.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: preflight
    public: true
  when: not (__stack_drbd_unit | bool)

- name: Read the state of the service, Pacemaker and the disk
  pgha.cluster._node:
    call: stacks.survey.read
    with:
      name: "{{ inventory_hostname }}"
      manager: pacemaker
      postgres: "{{ omit if __stack_drbd_unit | bool else __postgresql_instance }}"
      unit: "{{ {'unit': pgha_config.service.unit, 'directory': pgha_config.service.directory} if __stack_drbd_unit | bool else omit }}"
      drbd: "{{ omit if __stack_drbd_shared | bool else __stack_drbd_resource }}"
      shared_disk: "{{ pgha_config.disk if __stack_drbd_shared | bool else omit }}"
  register:
    # An unreachable node gets an empty state.
    stack_drbd_discovered: >-
      {} if _task.result.server is not defined else _task.result.server
      | combine({} if __stack_drbd_unit | bool else {'settings': __postgresql_wanted, 'version': __postgresql_release})

- name: Refuse a separate WAL directory
  ansible.builtin.fail:
    msg: "postgresql_wal_directory cannot be used with pgha_stack drbd: the WAL must be on the disk that moves, or a failover loses commits."
  when: postgresql_wal_directory | default('', true) | length > 0
