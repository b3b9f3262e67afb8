---
# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster that pacemaker does not run yet. Interrupted anywhere, all of it can be done again.
- name: Let the disks find each other
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: "{{ item }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  loop: [up, connected]

- name: Say how the disks become the same
  ansible.builtin.debug:
    msg: "{{ __stack_drbd_compared.first_sync.reason }}"
  run_once: true

- name: Make the file system and the data
  ansible.builtin.include_tasks: data.yml
  when: inventory_hostname == __stack_drbd_input_primary
