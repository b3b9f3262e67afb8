---
# SPDX-License-Identifier: GPL-3.0-or-later
# The state file stays, for its term.
- name: Stop pgha-site
  ansible.builtin.systemd_service:
    name: pgha-site.service
    state: stopped
    enabled: false

- name: Drop the replication slots of the former peer
  pgha.cluster._node:
    call: site.calls.drop_peer_slots

- name: Remove the credentials for the former source
  ansible.builtin.file:
    path: "{{ __common_site_directory }}"
    state: absent
