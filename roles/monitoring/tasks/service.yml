---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Start and enable the exporters
  pgha.cluster.place:
    services:
      - name: "{{ item.unit }}"
        files: "{{ ['/etc/systemd/system/' ~ item.unit ~ '.d'] + ([__monitoring_password_file] if item.job == 'postgres' else []) }}"
  loop: "{{ __monitoring_wanted }}"
  loop_control:
    label: "{{ item.unit }}"
