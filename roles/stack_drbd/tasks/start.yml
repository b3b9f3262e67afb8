---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both database nodes, after `deploy`.
- name: Bootstrap the disk
  ansible.builtin.include_tasks: "{{ 'bootstrap_shared.yml' if __stack_drbd_shared | bool else 'bootstrap_drbd.yml' }}"
  when: not (__stack_drbd_configured | bool) and not ansible_check_mode

- name: Check the watchdogs
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: watchdog_wait
  when: pgha_config.watchdog | length > 0

- name: Configure the cluster
  pgha.cluster.crm_config:
    name: pgha
    config: "{{ lookup('ansible.builtin.template', 'cluster.crm.j2') }}"
    # The resource agents read these on every call. They change with a new release of this collection.
    # upgrade.yml has already started PostgreSQL with its new configuration.
    without_restart:
      disk: [unfence_if_all_uptodate]
      postgresql: "{{ ['pgctl', 'psql', 'logfile'] + (['config'] if pgha_new_paths | default(false) else []) }}"
      write-address: [preferred_lft]
    keep_running: "{{ [] if 'restart' in pgha_config.accept else [__stack_drbd_last] }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  register: __stack_drbd_cib
  run_once: true
  when: not (ansible_check_mode and __fencing_installed is changed)

- name: Show the actions that Pacemaker would take
  ansible.builtin.debug:
    msg: "{{ __stack_drbd_cib.lines | default(['Check mode does not install the fence agents, so the CIB changes cannot be simulated.']) }}"
  run_once: true
  when: ansible_check_mode and __stack_drbd_cib.lines | default('unknown') | length > 0

- name: Disable sbd if watchdog fencing is turned off
  ansible.builtin.include_role:
    name: pgha.cluster.sbd
    tasks_from: disable
  when: not pgha_config.watchdog and 'sbd' in (host_installed | default('sbd')).split()

- name: Apply the ping dampening
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
    tasks_from: ping_dampening
  vars:
    __common_pacemaker_dampen_seconds: "{{ stack_drbd_timeouts.pacemaker.ping_dampen_seconds }}"
    __common_pacemaker_cib: "{{ __stack_drbd_cib }}"

- name: Remove the credentials of unused fence devices
  ansible.builtin.import_role:
    name: pgha.cluster.fencing
    tasks_from: remove_credentials
    public: false

- name: Set the node attributes
  ansible.builtin.import_tasks: node_attributes.yml

- name: Wait for the service
  ansible.builtin.include_tasks: wait_for_service.yml
  when: not ansible_check_mode

- name: Create the cluster's database roles
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    tasks_from: users.yml
  when:
    - not (__stack_drbd_unit | bool)
    - (__stack_drbd_postgres.postgres | default(stack_drbd_discovered.postgres)).role | default('') == 'primary'

- name: Reload pending settings
  ansible.builtin.import_tasks: ../../common/tasks/reload_pending.yml
  vars:
    __common_discovered: "{{ stack_drbd_discovered }}"
  when: __stack_drbd_active | bool
