---
# SPDX-License-Identifier: GPL-3.0-or-later
# The service, the fence agents and the disk: all that the cluster looks for on a server.
- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    public: true
  when: not (__stack_drbd_unit | bool)

# Before the agent, which fails without it.
- name: Watch PostgreSQL, and let the agent run its commands whatever shell postgres has
  ansible.builtin.include_role:
    name: pgha.cluster.stack_pacemaker
    tasks_from: watch
  when: not (__stack_drbd_unit | bool)

- name: Place the resource agent, and a pg_ctl that says when a start has failed
  pgha.cluster.place:
    files:
      - {path: /usr/lib/ocf/resource.d/pgha, state: directory, mode: "0755"}
      # Before the resource agent, whose running monitor calls it.
      - path: "{{ __stack_drbd_psql }}"
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-psql.j2') }}"
      - path: /usr/lib/ocf/resource.d/pgha/pgsql
        mode: "0755"
        content: "{{ lookup('ansible.builtin.file', 'pgsql', rstrip=false) }}"
      - path: "{{ __stack_drbd_pg_ctl }}"
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-pg-ctl.j2') }}"
  when: not (__stack_drbd_unit | bool)

- name: Install the unit
  ansible.builtin.include_tasks: unit_install.yml
  when: __stack_drbd_unit | bool

- name: Prepare fencing
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    public: true
  vars:
    fencing_devices: "{{ __stack_drbd_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

- name: Prepare the disk
  ansible.builtin.include_role:
    name: pgha.cluster.drbd
    public: true
  vars:
    drbd_servers: "{{ __stack_drbd_topology.disks }}"
    drbd_secret: "{{ pgha_secrets.drbd_secret }}"
    drbd_cluster: "{{ __stack_drbd_new_cluster }}"
    drbd_fencing: "{{ __stack_drbd_topology.fence_devices | length > 0 }}"
  when: not (__stack_drbd_shared | bool)

# One that is there stays as it is: the disk gets its content, and its owner and mode as well.
- name: Give the file system a place to be mounted on
  ansible.builtin.command:
    # With the usual mode for all that leads there, whatever mask root has.
    argv: [install, --directory, "{{ __stack_drbd_mount }}"]
    creates: "{{ __stack_drbd_mount }}"
  when: __stack_drbd_unit | bool and not (__stack_drbd_active | bool)

# Below the mounted file system, and in its place where nothing is mounted: the agent looks there even to see that
# nothing runs.
- name: Give the agent a bare data directory to look at
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: bare.yml
  when: not (__stack_drbd_active | bool or __stack_drbd_unit | bool or ansible_check_mode)
