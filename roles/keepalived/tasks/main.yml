---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [keepalived_preflight, keepalived_install, keepalived_configure, keepalived_service]

# The package must not start it: it has no configuration yet, and its unit runs with whatever file it finds.
- name: Install keepalived
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __keepalived_packages }}"
  tags: [keepalived_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [keepalived_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [keepalived_service]
