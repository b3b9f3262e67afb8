---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads vars/<family>.yml of the role common. The role that imports this file, or one in `__common_roles`, may have a further one.
- name: Load the platform variables
  ansible.builtin.include_vars: "{{ __common_vars_file }}"
  loop: "{{ [role_path | dirname] | product(__common_owners, [__common_family]) | map('join', '/') | select('file') }}"
  loop_control:
    loop_var: __common_vars_file
    label: "{{ __common_vars_file | basename }}"
  vars:
    __common_owners: "{{ ['common'] + __common_roles | default([role_path | basename]) }}"
    __common_family: "vars/{{ ansible_facts['os_family'] | lower }}.yml"
