---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops the proxy `__common_proxy_name`, and removes its files.
- name: "Stop and disable the proxy: {{ __common_proxy_name }}"
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: "{{ ['pgha-' ~ __common_proxy_name ~ '.service'] + host_running | default('') | split | select('match', 'pgha-' ~ __common_proxy_name ~ '-') }}"

- name: "Remove its configuration and passwords: {{ __common_proxy_name }}"
  ansible.builtin.file:
    path: "/etc/pgha-{{ __common_proxy_name }}"
    state: absent
