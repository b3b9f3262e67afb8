---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs PostgreSQL, the fence agents, the resource agent and its helpers.
- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    public: true

- name: Set up fencing
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    public: true
  vars:
    fencing_devices: "{{ pgha_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

# Only a warning on an existing cluster, which must still accept a deploy. The status keeps reporting it.
- name: Check the packaged resource agent for the hooks that ours relies on
  pgha.cluster.pgsql_agent_check:
    required: "{{ pgha_data_plan.first | length > 0 }}"

- name: Install the resource agent, pgha-watch and pgha-guard
  ansible.builtin.include_role:
    name: pgha.cluster.common_pacemaker
  vars:
    __common_pacemaker_disk_hang_file: "{{ __stack_pacemaker_disk_hang_file }}"
    __common_pacemaker_extra_programs: "{{ {__stack_pacemaker_guard: 'daemons.promotion_guard'} }}"
    __common_pacemaker_extra_files: "{{ __stack_pacemaker_agent_files + __stack_pacemaker_guard_files }}"

- name: Run pgha-guard, now and at boot
  pgha.cluster.daemon:
    name: pgha-guard.service
    files: [/usr/lib/pgha/current, "{{ __stack_pacemaker_guard }}", /etc/systemd/system/pgha-guard.service]
