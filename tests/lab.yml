---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates or removes a lab on this machine: the hosts of an inventory as containers, each with a simulated BMC.
#
#   ansible-playbook -i inventories/lab_pacemaker tests/lab.yml
#   ansible-playbook -i inventories/lab_pacemaker tests/lab.yml -e lab_state=absent
#
# For a second lab of the same inventory, on Debian 13 (pass the same name and prefix to every other playbook):
#
#   … -e lab_name=second -e lab_prefix=10.79 -e lab_release=trixie
- name: Create or remove the lab
  hosts: localhost
  connection: local
  gather_facts: false
  roles:
    - role: pgha.lab.lab
      vars:
        lab_networks: "{{ lab_subnets | default(pgha_networks) | pgha.cluster.normalise('networks') }}"
        # The cluster's hosts, and infrastructure such as a SAN.
        lab_servers: >-
          {{ hostvars | pgha.lab.lab_servers((groups['pgha_database'] + groups['pgha_vote'] | default([])
          + groups['pgha_proxy'] | default([]) + groups['pgha_backup'] | default([]) + groups['pgha_replica'] | default([])
          + groups['lab_storage'] | default([])) | unique) }}
