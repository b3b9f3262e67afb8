---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a play on the nodes and the repository host. `__pgha_backup_primary` is the primary, `__pgha_backup_kind` the type.
- name: Take the backup
  ansible.builtin.include_tasks: backup_job.yml
  loop: "{{ __pgha_backup_stanzas | default(__pgha_stanzas) }}"
  loop_control:
    loop_var: __pgha_job_stanza
  vars:
    __pgha_job:
      host: "{{ pgha_topology.backup if pgha_config.repositories[__pgha_job_stanza].repository == 'host' else __pgha_backup_primary }}"
      arguments: [backup, "--type={{ __pgha_backup_kind }}"]

# find_transactions reads the names of the tables on a standby.
- name: Update the status of the backups
  pgha.cluster._node:
    call: backup.calls.update_status
    with:
      stanzas: "{{ __pgha_stanzas }}"
  when: inventory_hostname in [__pgha_backup_primary] + __pgha_backup_standbys | default([])
