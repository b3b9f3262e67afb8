---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs everything that Pacemaker probes on a node: the service, the fence agents and the disk.
- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    public: true
  when: not (__stack_drbd_unit | bool)

- name: Install pgha-watch, and the program that pgha-pg-ctl stops PostgreSQL with
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
  vars:
    __common_pacemaker_extra_programs:
      /usr/local/lib/pgha/shutdown.py: postgres.shutdown
  when: not (__stack_drbd_unit | bool)

- name: Install the resource agent and its psql and pg_ctl wrappers
  pgha.cluster.place:
    files:
      - {path: /usr/lib/ocf/resource.d/pgha, state: directory, mode: "0755"}
      # Before the resource agent, whose running monitor uses them.
      - path: /usr/local/lib/pgha/ocf-shellfuncs
        mode: "0644"
        content: "{{ lookup('ansible.builtin.file', 'ocf-shellfuncs', rstrip=false) }}"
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

- name: Install the systemd unit
  ansible.builtin.include_tasks: install_unit.yml
  when: __stack_drbd_unit | bool

- name: Set up fencing
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

- name: Set up DRBD
  ansible.builtin.include_role:
    name: pgha.cluster.drbd
    public: true
  vars:
    drbd_servers: "{{ pgha_topology.disks }}"
    drbd_timeouts: "{{ pgha_timeouts.drbd }}"
    drbd_secret: "{{ pgha_secrets.drbd_secret }}"
    drbd_cluster: "{{ __stack_drbd_new_cluster }}"
    drbd_fencing: "{{ __stack_drbd_fenced }}"
    drbd_watchdog: "{{ pgha_config.watchdog | length > 0 }}"
  when: not (__stack_drbd_shared | bool)

# An existing directory is left unchanged: its content, owner and mode are copied to the disk.
- name: Create the mount point
  ansible.builtin.command:
    # Gives the parent directories the usual mode, regardless of root's umask.
    argv: [install, --directory, "{{ __stack_drbd_mount }}"]
    creates: "{{ __stack_drbd_mount }}"
  when: __stack_drbd_unit | bool and not (__stack_drbd_active | bool)

# Under the mount point: the resource agent needs the data directory even to report that PostgreSQL is stopped.
- name: Create an empty data directory for the resource probes
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: empty_pgdata.yml
  when: not (__stack_drbd_active | bool or __stack_drbd_unit | bool or ansible_check_mode)
