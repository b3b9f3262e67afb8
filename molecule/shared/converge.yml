---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy
  ansible.builtin.import_playbook: pgha.cluster.deploy
  vars:
    # The idempotence step must find nothing to change without relying on the deploy record.
    pgha_thorough: true
