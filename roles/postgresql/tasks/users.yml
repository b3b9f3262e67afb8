---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on a writable primary.
- name: Create the cluster's roles
  pgha.cluster._node:
    call: postgres.contents.objects.create
    with:
      instance:
        port: "{{ postgresql_port }}"
      roles:
        - {name: "{{ postgresql_replication_user }}", job: replication, password: "{{ postgresql_replication_password }}", attributes: [LOGIN, REPLICATION]}
        - {name: "{{ postgresql_rewind_user }}", job: rewind, password: "{{ postgresql_rewind_password }}"}
        - {name: "{{ postgresql_monitor_user }}", job: monitor, password: "{{ postgresql_monitor_password }}"}
  become: true
