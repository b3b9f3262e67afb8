---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gets a database, or some of its tables, back from the backups while the cluster keeps running. It recovers a private copy, delivers
# the data into a new database or a dump file, and removes the copy. Nothing is overwritten. For tables it writes a script
# that puts them back. With --check it only shows the plan.
#
#   ansible-playbook -i <inventory> playbooks/recover_data.yml -e pgha_recover_database=shop
#     [-e pgha_recover_tables=orders,items] [-e pgha_recover_schemas=billing]
#     -e pgha_restore_to=<time or LSN> | -e pgha_restore_point=<name> | -e pgha_restore_before=<transaction>
#     [-e pgha_recover_into=<new database> | -e pgha_recover_dump=<file on the node>]
- name: Recover the data
  ansible.builtin.import_playbook: private/_read_backups.yml
  vars:
    __pgha_check: operations.backup.check_recovery
    __pgha_options:
      [restore_to, restore_point, restore_timeline, restore_before, recover_database, recover_tables, recover_schemas, recover_into, recover_dump]
