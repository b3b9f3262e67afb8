---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on both nodes, with the disk facts of `deploy`, before either disk is attached: an attached backing device cannot be changed,
# and on a new cluster there is no Pacemaker yet to detach it.
- name: Compare the disks
  pgha.cluster._check:
    call: storage.drbd.backing.compare
    with:
      primary: "{{ pgha_config.primary }}"
      has_data: "{{ not pgha_data_plan.first }}"
      disks: "{{ __stack_drbd_disks }}"
  register: __stack_drbd_compared
  run_once: true

- name: Check that the disks are compatible
  ansible.builtin.assert:
    that: __stack_drbd_compared.fit.verdict == 'safe'
    fail_msg: >-
      {{ __stack_drbd_compared.fit.reasons | map(attribute='message') | join(' ') }} Set pgha_disk to compatible disks and run this
      playbook again.
    quiet: true
