---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml
  tags: [patroni_install, patroni_configure]

- name: Install Patroni
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __patroni_packages }}"
  tags: [patroni_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  when: __patroni_deployed
  tags: [patroni_configure]
