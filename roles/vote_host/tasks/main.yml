---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [vote_host_preflight, vote_host_install, vote_host_configure, vote_host_service]

# The package creates the certificate authority if there is none, and keeps an existing one.
- name: Install corosync-qnetd
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __vote_host_packages }}"
  tags: [vote_host_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [vote_host_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [vote_host_service]
