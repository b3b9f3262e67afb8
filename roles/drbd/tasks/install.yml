---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install DRBD's tools
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __drbd_packages }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __drbd_install:
      changed: "{{ __common_install is changed }}"

- name: Load the DRBD kernel module at boot
  ansible.builtin.copy:
    content: |
      # {{ ansible_managed | default('Managed by pgha.cluster') }}
      drbd
    dest: /etc/modules-load.d/pgha-drbd.conf
    owner: root
    group: root
    mode: "0644"

- name: Load the DRBD kernel module
  ansible.builtin.command:
    cmd: modprobe drbd
    creates: /proc/drbd
