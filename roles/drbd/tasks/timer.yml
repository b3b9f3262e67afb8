---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the verification service and timer
  pgha.cluster.place:
    files:
      - path: /etc/systemd/system/pgha-drbd-verify.service
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-drbd-verify.service.j2') }}"
      - path: /etc/systemd/system/pgha-drbd-verify.timer
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-drbd-verify.timer.j2') }}"
  register: __drbd_verify

# A running timer must be restarted to read a changed schedule.
- name: Start and enable the verification timer
  pgha.cluster.place:
    services:
      - name: pgha-drbd-verify.timer
        files: [/etc/systemd/system/pgha-drbd-verify.timer]
  when: drbd_verify_schedule != ''

- name: Stop and disable the verification timer
  ansible.builtin.systemd_service:
    name: pgha-drbd-verify.timer
    state: stopped
    enabled: false
  when: drbd_verify_schedule == '' and not (ansible_check_mode and __drbd_verify is changed)
