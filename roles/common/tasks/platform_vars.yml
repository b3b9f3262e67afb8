---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads vars/<family>.yml and then vars/<distribution>_<major version>.yml of the role that imports this file, where they exist.
- name: Load the platform variables
  ansible.builtin.include_vars: "{{ __common_vars_file }}"
  loop:
    - "{{ role_path }}/vars/{{ ansible_facts['os_family'] | lower }}.yml"
    - "{{ role_path }}/vars/{{ ansible_facts['distribution'] | lower }}_{{ ansible_facts['distribution_major_version'] }}.yml"
    # Debian testing has no number.
    - "{{ role_path }}/vars/{{ ansible_facts['distribution'] | lower }}_{{ ansible_facts['distribution_release'] | default('') }}.yml"
  loop_control:
    loop_var: __common_vars_file
    label: "{{ __common_vars_file | basename }}"
  when: __common_vars_file is file
