---
# SPDX-License-Identifier: GPL-3.0-or-later
# Shows the primary, the VIPs, replication lag, the state of fencing, and each problem with its next command. Read-only.
#
#   ansible-playbook -i <inventory> playbooks/status.yml [-e pgha_status_file=status.json] [-e pgha_status_html=status.html] [-e pgha_status_query=primary]
#
# It exits with 0 in every state, unless you name the level at which it fails: -e pgha_status_fail_on=degraded
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Set the exit status
  hosts: localhost
  become: false
  gather_facts: false
  tasks:
    - name: Fail at the level that was asked for
      ansible.builtin.fail:
        msg: "pgha_status_fail_on is {{ pgha_config.status_fail_on }}, and the status is: {{ pgha_status.lines[0] }}"
      when: pgha_config.status_fail_on in pgha_status.levels
