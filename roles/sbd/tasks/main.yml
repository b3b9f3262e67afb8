---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [sbd_preflight, sbd_install, sbd_configure, sbd_service]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [sbd_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [sbd_configure]

- name: Enable the services
  ansible.builtin.import_tasks: service.yml
  tags: [sbd_service]
