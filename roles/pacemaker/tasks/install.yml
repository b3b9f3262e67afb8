---
# SPDX-License-Identifier: GPL-3.0-or-later
# Services are not started at installation: Pacemaker would start before its cluster is configured.
- name: Install Pacemaker and the tools of its resource agents
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __pacemaker_packages }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __pacemaker_install:
      changed: "{{ __common_install is changed }}"
