---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the packages that pgha-agent needs
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __failover_agent_packages }}"
