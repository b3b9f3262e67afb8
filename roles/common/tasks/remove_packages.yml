---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes `__common_packages`. Without a start policy, so that the packages stop their services.
- name: "Remove packages: {{ __common_packages | join(', ') }}"
  ansible.builtin.apt:
    name: "{{ __common_packages }}"
    state: absent
