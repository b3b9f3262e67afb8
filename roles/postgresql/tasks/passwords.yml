---
# SPDX-License-Identifier: GPL-3.0-or-later
# Backup jobs and subscriptions may have entries there too. The first matching line wins.
- name: Add the cluster's passwords to the top of the password file
  ansible.builtin.blockinfile:
    path: "{{ postgresql_password_file }}"
    owner: postgres
    group: postgres
    mode: "0600"
    create: true
    insertbefore: BOF
    marker: "# {mark} pgha.cluster"
    block: >-
      {{ {postgresql_replication_user: postgresql_replication_password, postgresql_rewind_user: postgresql_rewind_password}
      | pgha.cluster.pgpass }}
  no_log: true
