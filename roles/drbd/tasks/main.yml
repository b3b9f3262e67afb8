---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [drbd_preflight, drbd_install, drbd_configure, drbd_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [drbd_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [drbd_configure]

- name: Prepare the device
  ansible.builtin.import_tasks: service.yml
  tags: [drbd_service]

- name: Schedule the online verification
  ansible.builtin.import_tasks: timer.yml
  tags: [drbd_service]
