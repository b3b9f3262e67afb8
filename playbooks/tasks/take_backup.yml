---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a play on the nodes and the repository host. `__pgha_backup_primary` is the primary, `__pgha_backup_kind` the type.
- name: Take the backup
  ansible.builtin.import_tasks: backup_job.yml
  vars:
    __pgha_job:
      host: "{{ groups['pgha_backup'] | default([]) | first | default(__pgha_backup_primary) }}"
      arguments: [backup, "--type={{ __pgha_backup_kind }}"]

- name: Update the status of the backups
  ansible.builtin.command:
    argv: [/usr/local/sbin/pgha-backup, "{{ pgha_config.cluster_name }}", check]
  changed_when: false
  when: inventory_hostname == __pgha_backup_primary
