---
# SPDX-License-Identifier: GPL-3.0-or-later
# What one database server says of itself, of the cluster and of the disk. Reads only.
- name: Know where PostgreSQL's files stand on this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: preflight
    public: true
  when: not (__stack_drbd_unit | bool)

- name: Look at the service, the cluster and the disk
  pgha.cluster.server_info:
    name: "{{ inventory_hostname }}"
    manager: pacemaker
    postgres: "{{ omit if __stack_drbd_unit | bool else __postgresql_place }}"
    unit: "{{ {'unit': __stack_drbd_input_service.unit, 'directory': __stack_drbd_input_service.directory} if __stack_drbd_unit | bool else omit }}"
    drbd: "{{ omit if __stack_drbd_shared | bool else __stack_drbd_resource }}"
    shared_disk: "{{ __stack_drbd_input_disk if __stack_drbd_shared | bool else omit }}"
  register: __stack_drbd_look

# And not twice: what a server is known by is carried along by every later task. One that is gone since an earlier look says nothing now.
- name: Hand on what was found
  ansible.builtin.set_fact:
    stack_drbd_discovered: >-
      {{ {} if __stack_drbd_look.server is not defined else __stack_drbd_look.server | combine({} if __stack_drbd_unit | bool else
      {'settings': __postgresql_wanted, 'version': __postgresql_release}) }}
    __stack_drbd_look: {}

- name: Refuse WAL that would not move with the disk
  ansible.builtin.fail:
    msg: "postgresql_wal_directory cannot be used with pgha_stack drbd: the WAL must be on the disk that moves, or a failover loses commits."
  when: postgresql_wal_directory | default('', true) | length > 0
