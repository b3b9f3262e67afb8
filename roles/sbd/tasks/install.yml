---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install sbd
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __sbd_packages }}"
