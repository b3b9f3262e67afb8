---
# SPDX-License-Identifier: GPL-3.0-or-later
# Read-only. Registers `__common_upgrades`, which has a stdout only if one of `__common_packages` can be upgraded.
- name: Check for package upgrades
  ansible.builtin.apt:
    name: "{{ __common_packages }}"
    state: latest
    only_upgrade: true
  check_mode: true
  changed_when: false
  register: __common_upgrades
