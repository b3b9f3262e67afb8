---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stop the relay
  pgha.cluster.place:
    services: [{name: "{{ __vote_relay_unit }}", stop: true}]

- name: Delete its files
  pgha.cluster.place:
    files:
      - {path: "{{ __vote_relay_file }}", state: absent}
      - {path: "/etc/systemd/system/{{ __vote_relay_unit }}", state: absent}
