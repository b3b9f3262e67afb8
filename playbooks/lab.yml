---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes or removes a lab on this machine: the servers of an inventory as containers, each with a management controller.
#
#   ansible-playbook -i inventories/lab_pacemaker playbooks/lab.yml
#   ansible-playbook -i inventories/lab_pacemaker playbooks/lab.yml -e lab_state=absent
#
# A second lab of the same inventory beside the first, on Debian 13; give the same two to every other playbook:
#
#   … -e lab_name=second -e lab_prefix=10.79 -e lab_release=trixie
- name: Lab
  hosts: localhost
  connection: local
  gather_facts: false
  roles:
    - role: pgha.cluster.lab
      vars:
        lab_networks: "{{ pgha_networks | pgha.cluster.normalise('networks') }}"
        # Besides the cluster's own, what stands around it, such as a SAN.
        lab_servers: >-
          {{ hostvars | pgha.cluster.lab_servers(groups['pgha_database'] + groups['pgha_vote'] | default([])
          + groups['lab_storage'] | default([])) }}
