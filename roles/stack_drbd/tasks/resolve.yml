---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, after the preconditions. An interrupted run can be repeated; the image from the first run is kept.
- name: Create the directory for the disk image
  ansible.builtin.file:
    path: "{{ stack_drbd_copies_directory }}"
    state: directory
    owner: root
    group: root
    mode: "0700"
  when: inventory_hostname == pgha_split_brain.victim

- name: Discard the victim's changes
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: discarding
    keep_copy: "{{ __stack_drbd_copy if pgha_config.keep_copy | bool else '' }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  vars:
    __stack_drbd_copy: "{{ stack_drbd_copies_directory }}/split-brain-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.img"
  when: inventory_hostname == pgha_split_brain.victim
  register: __stack_drbd_discarded

- name: Reconnect the surviving node
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: connected
    wait: "{{ stack_drbd_wait_seconds }}"
  when: inventory_hostname != pgha_split_brain.victim

- name: Wait for the resynchronization
  ansible.builtin.import_tasks: wait_for_sync.yml

- name: Show where the disk image is
  ansible.builtin.debug:
    msg:
      - "An image of the discarded disk is kept on {{ pgha_split_brain.victim }}, in {{ stack_drbd_copies_directory }}."
  when: inventory_hostname == pgha_split_brain.victim and __stack_drbd_discarded.copied_bytes | default(0) > 0
