---
# SPDX-License-Identifier: GPL-3.0-or-later
# A restart is harmless: the relay is stateless, and needed only while a node is silent.
- name: Start and enable the relay
  pgha.cluster.place:
    services:
      - name: "{{ __vote_relay_unit }}"
        files:
          - "{{ __vote_relay_file }}"
          - "/etc/systemd/system/{{ __vote_relay_unit }}"
