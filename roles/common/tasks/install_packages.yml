---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs `__common_packages` and registers `__common_install`, which the next import overwrites.
# Skipped when the host role has found all of them installed: each run of apt takes about two seconds.
- name: "Install packages: {{ __common_packages | join(', ') }}"
  ansible.builtin.apt:
    name: "{{ __common_packages }}"
    install_recommends: false
    # No service may start before it is configured.
    policy_rc_d: 101
    update_cache: true
    cache_valid_time: 3600
  register: __common_install
  when: __common_packages is not subset((host_installed | default('')).split())
