---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the target, after the preconditions. A DRBD disk that comes up without its peer cannot know whether the peer has newer data.
# The preconditions have ruled that out, or the operator has accepted the loss. A shared disk always has every commit.
- name: Load the PostgreSQL paths of this platform
  ansible.builtin.import_role:
    name: pgha.cluster.postgresql
    tasks_from: platform
    public: true

- name: Make this node's disk the authoritative one
  when: not (__stack_drbd_shared | bool)
  block:
    # Pacemaker would promote the disk as soon as it is marked UpToDate. After an interruption at that point the service would run, and
    # the returning peer would take it over, losing everything written since.
    - name: Block promotion until the disk is claimed
      pgha.cluster.drbd_force_promote: &claim
        resource: "{{ __stack_drbd_resource }}"
        clone: disk-clone
        node: "{{ inventory_hostname }}"

    - name: Mark the disk as UpToDate
      pgha.cluster.drbd_resource:
        resource: "{{ __stack_drbd_resource }}"
        state: vouched
        wait: "{{ stack_drbd_wait_seconds }}"
      register: __stack_drbd_marked_up_to_date

    # It returns with its own CIB, in which it may be the only node that can be promoted.
    - name: Prevent the lost node from taking the service back
      pgha.cluster.drbd_force_promote: *claim
      when: not (ansible_check_mode and __stack_drbd_marked_up_to_date is changed)

- name: Clear the resource failures
  pgha.cluster.crm_resource:
    name: service
    node: "{{ inventory_hostname }}"
    state: cleaned
    wait: "{{ stack_drbd_wait_seconds }}"

- name: Wait for the service
  ansible.builtin.include_tasks: wait_for_service.yml
  when: not ansible_check_mode
