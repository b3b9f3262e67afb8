---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends the run if the play before has lost a node. That play cannot do so with max_fail_percentage, which would skip its `rescue` and `always`.
- name: End the run if a node was lost
  hosts: [localhost, pgha_database]
  max_fail_percentage: 0
  gather_facts: false
  tasks:
    - name: Require every node
      ansible.builtin.fail:
        msg: The connection to a node was lost, and the operation may be incomplete. Run the status playbook, and follow its advice.
      when: inventory_hostname == 'localhost' and ansible_play_hosts | length < ansible_play_hosts_all | length
