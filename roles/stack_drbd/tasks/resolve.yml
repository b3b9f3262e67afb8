---
# SPDX-License-Identifier: GPL-3.0-or-later
# Both servers of a split brain, judged before. Interrupted, it can be run again: the copy of a first run stays.
- name: Make a place for the copy of what is given up
  ansible.builtin.file:
    path: "{{ stack_drbd_copies_directory }}"
    state: directory
    owner: root
    group: root
    mode: "0700"
  when: inventory_hostname == pgha_split_brain.victim

- name: Give up what only this server has
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: discarding
    keep_copy: "{{ __stack_drbd_copy if __stack_drbd_input_keep_copy | bool else '' }}"
    wait: "{{ stack_drbd_wait_seconds }}"
  vars:
    __stack_drbd_copy: "{{ stack_drbd_copies_directory }}/split-brain-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.img"
  when: inventory_hostname == pgha_split_brain.victim
  register: __stack_drbd_discarded

- name: Let the other one take it back
  pgha.cluster.drbd_resource:
    resource: "{{ __stack_drbd_resource }}"
    state: connected
    wait: "{{ stack_drbd_wait_seconds }}"
  when: inventory_hostname != pgha_split_brain.victim

- name: Wait until both disks have every commit
  ansible.builtin.include_tasks: followed.yml

- name: Say where the copy is
  ansible.builtin.debug:
    msg: >-
      What {{ pgha_split_brain.victim }} had is kept on it, below {{ stack_drbd_copies_directory }}, as an image of its disk.
  when: inventory_hostname == pgha_split_brain.victim and __stack_drbd_discarded.copied_bytes | default(0) > 0
