---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, after the preconditions. Pacemaker performs the move, so it completes even if the controller is lost.
- name: Prepare PostgreSQL for the shutdown
  when: not (__stack_drbd_unit | bool)
  block:
    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    # Dirty buffers slow down the shutdown, while clients wait. The first checkpoint may take minutes; the second writes what changed
    # during the first.
    - name: Run two checkpoints
      ansible.builtin.command:
        argv: [psql, --no-psqlrc, --quiet, --port, "{{ postgresql_port }}", --dbname, postgres, --command, CHECKPOINT, --command, CHECKPOINT]
      become: true
      become_user: postgres
      environment:
        PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options }}"
      changed_when: true
      when: inventory_hostname == pgha_switchover.primary and not ansible_check_mode

- name: Prepare to resume PgBouncer
  ansible.builtin.import_tasks: ../../common/tasks/resume_poolers.yml
  vars:
    __common_poolers: "{{ __stack_drbd_poolers }}"

- name: Move the service
  pgha.cluster.crm_resource:
    name: service
    node: "{{ pgha_switchover.target }}"
    state: moved
    poolers: "{{ __stack_drbd_poolers }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  when: inventory_hostname == pgha_switchover.primary

- name: Wait for the resynchronization
  ansible.builtin.include_tasks: wait_for_sync.yml
  when: not (__stack_drbd_shared | bool)
