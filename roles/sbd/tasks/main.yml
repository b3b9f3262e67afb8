---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [sbd_preflight, sbd_install, sbd_configure, sbd_service]

- name: Install sbd
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __sbd_packages }}"
  tags: [sbd_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [sbd_configure]

- name: Enable the services
  ansible.builtin.import_tasks: service.yml
  tags: [sbd_service]
