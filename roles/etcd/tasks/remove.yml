---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check for the unit of etcd
  ansible.builtin.stat:
    path: "{{ __etcd_unit }}"
    get_checksum: false
  register: __etcd_installed

- name: Stop etcd
  ansible.builtin.systemd_service:
    name: "{{ __etcd_unit | basename }}"
    state: stopped
    enabled: false
  when: __etcd_installed.stat.exists

# The unit last, so that an interrupted run is completed.
- name: Delete its data and its files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: ["{{ __etcd_state }}", "{{ __etcd_directory }}", "{{ __etcd_unit }}"]
  when: __etcd_installed.stat.exists
