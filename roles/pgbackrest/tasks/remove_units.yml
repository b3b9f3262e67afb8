---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes the units whose names end in `__pgbackrest_unwanted`.
- name: Find the units
  ansible.builtin.find:
    paths: /etc/systemd/system
    patterns: "{{ __pgbackrest_unwanted | map('regex_replace', '^', __pgbackrest_unit ~ '-') }}"
  register: __pgbackrest_found
  when: __pgbackrest_unwanted | length > 0

- name: Stop and disable them
  ansible.builtin.systemd_service:
    name: "{{ item | basename }}"
    state: stopped
    enabled: false
  loop: "{{ __pgbackrest_found.files | default([]) | map(attribute='path') }}"

- name: Delete them
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __pgbackrest_found.files | default([]) | map(attribute='path') }}"
