---
# SPDX-License-Identifier: GPL-3.0-or-later
# The two servers of a switchover, judged before. The cluster does it by itself once it is told to: this controller may be
# lost in the middle.
- name: Prepare PostgreSQL for its stop
  when: not (__stack_drbd_unit | bool)
  block:
    - name: Know where PostgreSQL's files stand on this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    # What is not written yet makes PostgreSQL's stop slow, and clients wait for that. The first time may take minutes, and leaves what is
    # written meanwhile to the second one.
    - name: Write what is in memory
      ansible.builtin.command:
        argv: [psql, --no-psqlrc, --quiet, --port, "{{ postgresql_port }}", --dbname, postgres, --command, CHECKPOINT, --command, CHECKPOINT]
      become: true
      become_user: postgres
      environment:
        PGOPTIONS: "{{ postgresql_version | pgha.cluster.session_options }}"
      changed_when: true
      when: inventory_hostname == pgha_switchover.primary and not ansible_check_mode

- name: Move the service
  pgha.cluster.crm_resource:
    name: service
    node: "{{ pgha_switchover.target }}"
    state: moved
    wait: "{{ stack_drbd_wait_seconds }}"
  when: inventory_hostname == pgha_switchover.primary

- name: See the disks follow each other again
  ansible.builtin.include_tasks: followed.yml
  when: not (__stack_drbd_shared | bool)
