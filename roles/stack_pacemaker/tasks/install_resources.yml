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

- name: Install and run pgha-guard, and on a new cluster install the resource agent
  pgha.cluster.place:
    programs: "{{ {__stack_pacemaker_guard: 'ocf.guard'} | combine({__stack_pacemaker_agent: 'ocf.entry'} if pgha_data_plan.first else {}) }}"
    files: "{{ __stack_pacemaker_agent_files + __stack_pacemaker_guard_files }}"
    services:
      - name: pgha-guard.service
        files: [/usr/lib/pgha/current, "{{ __stack_pacemaker_guard }}", /etc/systemd/system/pgha-guard.service, /etc/pgha/pgsql.json]

# The primary comes last, in `start`: a standby with the resource agent of release 0.2.0 would not notice that it was dropped.
- name: Install the resource agent on the standbys
  pgha.cluster.place:
    programs: "{{ {__stack_pacemaker_agent: 'ocf.entry'} }}"
  when: not __stack_pacemaker_promoted_here and not pgha_data_plan.first
