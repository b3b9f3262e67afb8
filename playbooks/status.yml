---
# SPDX-License-Identifier: GPL-3.0-or-later
# Shows the primary, the VIPs, replication lag, the state of fencing, and each problem with its next command. Read-only.
#
#   ansible-playbook -i <inventory> playbooks/status.yml [-e pgha_status_file=status.json] [-e pgha_status_html=status.html] [-e pgha_status_query=primary]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
