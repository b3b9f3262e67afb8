---
# SPDX-License-Identifier: GPL-3.0-or-later
# Not every node has all of them, and systemctl fails on a missing unit.
- name: Find the node's services
  ansible.builtin.find:
    paths: /etc/systemd/system
    patterns: [pgha-observer.service, pgha-health.service, pgha-site.service, pgha-control.socket]
  register: __common_node_units

- name: Stop and disable them
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: "{{ __common_node_units.files | map(attribute='path') | map('basename') }}"
