---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the witness, before the database nodes, which request their certificates from it.
- name: Install corosync-qnetd
  ansible.builtin.include_role:
    name: pgha.cluster.vote_host
