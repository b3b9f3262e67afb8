---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the fence agents
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __fencing_wanted }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __fencing_installed:
      changed: "{{ __common_install is changed }}"
