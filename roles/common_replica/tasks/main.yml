---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: preflight
    public: true

- name: Refuse a host that is in use for something else
  pgha.cluster._node:
    call: replica.calls.inspect
    with:
      cluster: "{{ pgha_config.cluster_name }}"
      name: "{{ inventory_hostname }}"
      instance: "{{ __postgresql_instance }}"
  register: __common_replica_host

- name: Prepare the host
  ansible.builtin.include_role:
    name: pgha.cluster.host
    public: true
  vars:
    host_cluster: "{{ pgha_config.cluster_name }}"
    host_servers: "{{ pgha_topology.hosts }}"
    host_firewall: "{{ __common_replica_ports | rejectattr('ports', 'eq', ['0']) if pgha_config.firewall else [] }}"

- name: Generate the locales
  ansible.builtin.include_role:
    name: pgha.cluster.application
    tasks_from: locales
  vars:
    application_databases: "{{ pgha_config.databases }}"
  when: pgha_config.databases | selectattr('locale', 'defined') | rejectattr('locale', 'in', ['C', 'POSIX', 'C.UTF-8']) | list | length > 0

- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
  vars:
    postgresql_archive_command: ""
    postgresql_archive_directory: ""
    postgresql_failover_slots: false
    postgresql_settings: "{{ pgha_config.replica_settings }}"
    postgresql_taken_over: false

- name: Size the PostgreSQL settings
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: sizing
  vars:
    postgresql_settings: "{{ pgha_config.replica_settings }}"
    postgresql_sizing:
      policy: "{{ pgha_config.sizing }}"
      new: "{{ __common_replica_host.new }}"
      memory: "{{ pgha_config.memory }}"
      hosts: ["{{ inventory_hostname }}"]

- name: Allow only pgha-replica to start PostgreSQL
  ansible.builtin.import_tasks: ../../common_site/tasks/guard.yml
  when: not (ansible_check_mode and __common_replica_host.new)

- name: Install and run pgha-replica
  pgha.cluster.place:
    programs:
      /usr/local/sbin/pgha-replica: replica.daemon
      /usr/local/sbin/pgha-replica-health: replica.health
    files: "{{ __common_replica_files }}"
    services:
      # A restart leaves PostgreSQL running.
      - name: pgha-replica.service
        files: [/usr/lib/pgha/current, /etc/pgha/replica.json, /etc/systemd/system/pgha-replica.service]
      - name: pgha-replica-health.service
        files: [/usr/lib/pgha/current, /etc/pgha/replica.json, /etc/systemd/system/pgha-replica-health.service]
        stop: "{{ pgha_config.health_port == 0 }}"

- name: Run pending reloads
  ansible.builtin.meta: flush_handlers

- name: Restart PostgreSQL if a setting or an update needs that
  pgha.cluster._node:
    call: replica.calls.restart_if_needed
  throttle: 1

# In a standby cluster there is no primary until the promotion.
- name: Wait until the replica streams
  pgha.cluster._node:
    call: replica.calls.follow
  when: not __common_replica_has_no_source | default(false)
