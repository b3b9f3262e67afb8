---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads vars/<family>.yml and then vars/<distribution>_<major version>.yml, where they exist, of the role that imports this file or of
# the roles in `__common_roles`.
- name: Load the platform variables
  ansible.builtin.include_vars: "{{ __common_vars_file }}"
  loop: "{{ [role_path | dirname] | product(__common_roles | default([role_path | basename]), __common_vars_files) | map('join', '/') | select('file') }}"
  loop_control:
    loop_var: __common_vars_file
    label: "{{ __common_vars_file | basename }}"
  vars:
    __common_vars_files:
      - "vars/{{ ansible_facts['os_family'] | lower }}.yml"
      - "vars/{{ ansible_facts['distribution'] | lower }}_{{ ansible_facts['distribution_major_version'] }}.yml"
      # Debian testing has no number.
      - "vars/{{ ansible_facts['distribution'] | lower }}_{{ ansible_facts['distribution_release'] | default('') }}.yml"
