---
# SPDX-License-Identifier: GPL-3.0-or-later
# Lists the transactions of a time range that dropped or truncated tables, or deleted or updated the most rows. It reads the archived
# WAL, on a standby if there is one. Each line ends with the option for recover_data.yml or restore.yml that means "just before this".
#
#   ansible-playbook -i <inventory> playbooks/find_transactions.yml -e pgha_search_from=2026-01-31T11:00+01:00 [-e pgha_search_to=<time>]
- name: Search the archived WAL
  ansible.builtin.import_playbook: private/_read_backups.yml
  vars:
    __pgha_check: operations.backup.check_search
    __pgha_options: [search_from, search_to, search_limit]
