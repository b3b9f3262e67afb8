---
# SPDX-License-Identifier: GPL-3.0-or-later
# Checks the inventory and shows the cluster that it describes. It connects to no host. Every playbook that applies the inventory
# begins with it; status, switchover, failover and the other repairs do not, so that a mistake in it cannot block them.
#
#   ansible-playbook -i <inventory> playbooks/validate.yml
- name: Validate the inventory
  hosts: "{{ ['localhost'] + ['pgha_database', 'pgha_vote', 'pgha_proxy', 'pgha_backup', 'pgha_replica'] | select('in', groups) }}"
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the inventory
      pgha.cluster._resolve:
      register: pgha_config

- name: Show the configured cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Show the configured cluster
      ansible.builtin.debug:
        msg: "{{ pgha_config.summary }}"
