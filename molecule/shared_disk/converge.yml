---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Harden
  ansible.builtin.import_playbook: ../shared/hardened.yml

- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    # The idempotence step must find nothing to change without relying on the deploy record.
    pgha_thorough: true
    # The observers must reach a node over any remaining network.
    pgha_client_networks: "{{ pgha_networks.values() | list }}"
