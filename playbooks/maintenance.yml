---
# SPDX-License-Identifier: GPL-3.0-or-later
# Pauses or resumes automatic failover and the automatic rejoin, for manual work on the nodes. PostgreSQL and the VIPs stay as
# they are. The pause survives a reboot, and the status reports it until you end it.
#
#   ansible-playbook -i <inventory> playbooks/maintenance.yml -e pgha_maintenance=on|off
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Check the request
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Require pgha_maintenance
      ansible.builtin.assert:
        that: pgha_config.maintenance != ''
        fail_msg: Add -e pgha_maintenance=on to pause failover, or -e pgha_maintenance=off to resume it.
        quiet: true

- name: Pause or resume failover
  hosts: pgha_database
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    # A node that fails here makes the run fail, but does not keep the others from being changed.
    - name: Set maintenance mode
      pgha.cluster.maintenance_mode:
        enabled: "{{ pgha_config.maintenance == 'on' }}"
        manager: "{{ pgha_config.capabilities.manager }}"
        name: "{{ inventory_hostname }}"
      throttle: 1

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
