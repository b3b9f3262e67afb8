---
# SPDX-License-Identifier: GPL-3.0-or-later
# Upgrades those of `__common_packages` that are installed, and starts no service.
- name: "Upgrade packages: {{ __common_packages | join(', ') }}"
  ansible.builtin.apt:
    name: "{{ __common_packages }}"
    state: latest
    only_upgrade: true
    install_recommends: false
    policy_rc_d: 101
