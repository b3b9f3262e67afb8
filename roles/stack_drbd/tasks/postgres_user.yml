---
# SPDX-License-Identifier: GPL-3.0-or-later
# The PostgreSQL packages keep an existing user, but otherwise take the next free ID, which may differ between the nodes. File
# ownership on the disk is numeric, so PostgreSQL would then not start after a failover.
- name: Create the postgres group with the same GID on both nodes
  ansible.builtin.group:
    name: postgres
    gid: "{{ pgha_data_plan.owner.gid }}"
    system: true

- name: Create the postgres user with the same UID on both nodes
  ansible.builtin.command:
    argv:
      - useradd
      - --system
      - --uid={{ pgha_data_plan.owner.uid }}
      - --gid=postgres
      - --comment=PostgreSQL administrator
      - --home-dir=/var/lib/postgresql
      - --no-create-home
      - --shell=/bin/bash
      - postgres
  changed_when: true
