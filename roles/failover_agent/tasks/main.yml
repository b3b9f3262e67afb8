---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [failover_agent_preflight, failover_agent_install, failover_agent_configure, failover_agent_service]

- name: Install the packages that pgha-agent needs
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __failover_agent_packages }}"
  tags: [failover_agent_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [failover_agent_configure]

- name: Start the service
  ansible.builtin.import_tasks: service.yml
  tags: [failover_agent_service]

- name: Remove what earlier releases have left
  ansible.builtin.import_tasks: migrate.yml
  tags: [failover_agent_service]
