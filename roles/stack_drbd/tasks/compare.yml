---
# SPDX-License-Identifier: GPL-3.0-or-later
# Both servers, with what `deploy` has found on their disks. Before either is attached: a disk that runs cannot be named anew,
# and on a new cluster nobody is there who could let go of it.
- name: Compare the disks
  pgha.cluster.drbd_check:
    primary: "{{ __stack_drbd_input_primary }}"
    has_data: "{{ not pgha_data_plan.first }}"
    servers: "{{ hostvars | pgha.cluster.disks(ansible_play_hosts, '__drbd_prepared') }}"
  register: __stack_drbd_compared
  run_once: true

- name: Refuse disks that do not fit
  ansible.builtin.assert:
    that: __stack_drbd_compared.fit.verdict == 'safe'
    fail_msg: >-
      {{ __stack_drbd_compared.fit.reasons | map(attribute='message') | join(' ') }} Name disks that fit as pgha_disk, and run this
      again.
    quiet: true
