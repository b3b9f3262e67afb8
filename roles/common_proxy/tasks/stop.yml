---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops the proxy `__common_proxy_name`, and removes its files.
- name: "Stop and disable the proxy: {{ __common_proxy_name }}"
  ansible.builtin.systemd_service:
    name: "pgha-{{ __common_proxy_name }}.service"
    state: stopped
    enabled: false

- name: "Remove its configuration and passwords: {{ __common_proxy_name }}"
  ansible.builtin.file:
    path: "/etc/pgha-{{ __common_proxy_name }}"
    state: absent
