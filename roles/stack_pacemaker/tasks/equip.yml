---
# SPDX-License-Identifier: GPL-3.0-or-later
# PostgreSQL, the fence agents, and what the resource agents need.
- name: Install PostgreSQL
  ansible.builtin.include_role:
    name: pgha.cluster.postgresql
    public: true

- name: Prepare fencing
  ansible.builtin.include_role:
    name: pgha.cluster.fencing
    public: true
  vars:
    fencing_devices: "{{ __stack_pacemaker_topology.fence_devices }}"
    fencing_self: "{{ inventory_hostname }}"

# A cluster that exists has to take a deploy all the same; its status goes on saying it.
- name: Check the packaged resource agent for the hooks that ours relies on
  pgha.cluster.pgsql_agent_check:
    required: "{{ pgha_data_plan.first | length > 0 }}"

- name: Place the resource agent, a pg_ctl that waits and asks before a primary goes on alone, and what runs beside them
  pgha.cluster.place:
    files: >-
      {{ __stack_pacemaker_library_files + [__stack_pacemaker_is_superseded] + __stack_pacemaker_agent_files
      + __stack_pacemaker_program_files.watch
      + __stack_pacemaker_program_files.guard }}
  vars:
    # As files/pgsql calls it.
    __stack_pacemaker_is_superseded:
      path: /usr/local/sbin/pgha-is-superseded
      mode: "0755"
      content: "{{ lookup('ansible.builtin.template', 'pgha-is-superseded.j2') }}"

- name: Watch PostgreSQL, and guard the cluster against what one server remembers
  ansible.builtin.include_tasks: program.yml
  loop: [watch, guard]
  loop_control:
    loop_var: __stack_pacemaker_program
