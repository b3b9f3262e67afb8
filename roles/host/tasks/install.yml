---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Collect the facts for the other roles
  ansible.builtin.import_tasks: collect.yml

- name: Repair an interrupted package installation
  ansible.builtin.include_tasks:
    file: repair_packages.yml
    apply:
      tags: [host_install]
  when: __host_info.interrupted

- name: Fetch the package lists if there are none
  ansible.builtin.import_tasks: ../../common/tasks/refresh_package_lists.yml
  vars:
    __common_report_change: true
  when: not __host_info.lists

# Includes the packages of other roles, because each run of the package manager has two seconds of overhead. Each role still ensures
# its own packages. Installing them starts no service.
- name: Install the packages
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __host_wanted }}"

- name: Add them to host_installed
  ansible.builtin.set_fact:
    host_installed: "{{ host_installed.split() | union(__host_wanted) | join(' ') }}"
    host_added: "{{ __host_wanted | difference(host_installed.split()) }}"
  when: not ansible_check_mode
