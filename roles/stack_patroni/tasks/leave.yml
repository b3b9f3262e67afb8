---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the node that is removed. Its data is kept.
- name: Stop Patroni and PostgreSQL for good
  ansible.builtin.include_role:
    name: pgha.cluster.patroni
    tasks_from: stop
  vars:
    patroni_revoke: true
