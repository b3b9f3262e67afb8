---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the exporters
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __monitoring_wanted | map(attribute='packages') | flatten }}"

- name: Record whether packages were missing
  ansible.builtin.set_fact:
    __monitoring_missing: "{{ __common_install is changed }}"
