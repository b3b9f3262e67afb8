---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install podman and the lab's tools
  ansible.builtin.apt:
    name: "{{ __lab_packages + ([__lab_preflight.runtime] if __lab_preflight.runtime is defined else []) }}"
    install_recommends: false
    # No service is started: openipmi's would probe for the host's own BMC.
    policy_rc_d: 101
    update_cache: true
    cache_valid_time: 3600
