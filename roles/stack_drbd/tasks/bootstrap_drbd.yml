---
# SPDX-License-Identifier: GPL-3.0-or-later
# Bootstraps DRBD before Pacemaker manages it. Every step can be repeated after an interruption.
- name: Bring up and connect DRBD
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: "{{ item }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  loop: [up, connected]

- name: Show the plan for the initial synchronization
  ansible.builtin.debug:
    msg:
      - "{{ __stack_drbd_compared.first_sync.reason }}"
  run_once: true

- name: Create the file system and the initial data
  ansible.builtin.include_tasks: bootstrap_drbd_primary.yml
  when: inventory_hostname == pgha_config.primary
