---
# SPDX-License-Identifier: GPL-3.0-or-later
# An unchanged instance keeps its VIP during a reload.
- name: Start and enable keepalived
  pgha.cluster.place:
    services:
      - name: "{{ __keepalived_unit }}"
        files: ["{{ __keepalived_file }}"]
        on_change: reloaded
