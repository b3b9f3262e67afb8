---
# SPDX-License-Identifier: GPL-3.0-or-later
# Pauses or resumes automatic failover and the automatic rejoin, for manual work on the nodes. PostgreSQL and the VIPs stay as
# they are. The pause survives a reboot, and the status reports it until you end it.
#
#   ansible-playbook -i <inventory> playbooks/maintenance.yml -e pgha_maintenance=on|off
- name: Check the request
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Require pgha_maintenance
      ansible.builtin.assert:
        that: __pgha_maintenance != ''
        fail_msg: Add -e pgha_maintenance=on to pause failover, or -e pgha_maintenance=off to resume it.
        quiet: true

- name: Pause or resume failover
  hosts: pgha_database
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Require all hosts
      ansible.builtin.import_tasks: tasks/all_servers.yml

    # A node that fails here makes the run fail, but does not keep the others from being changed.
    - name: Set maintenance mode
      pgha.cluster.maintenance_mode:
        enabled: "{{ __pgha_maintenance == 'on' }}"
        manager: "{{ __pgha_manager }}"
        name: "{{ inventory_hostname }}"
      throttle: 1

- name: Show the status
  ansible.builtin.import_playbook: status.yml
