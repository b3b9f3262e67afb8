---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: stops Patroni, which shuts PostgreSQL down unless it is paused. With `patroni_revoke`, nothing starts either again
# before `admit` (S2).
- name: Mark the data as not verified
  ansible.builtin.file:
    path: "{{ __patroni_verified }}"
    state: absent
  when: patroni_revoke | default(false)

- name: Stop Patroni
  ansible.builtin.systemd_service:
    name: patroni.service
    state: stopped
