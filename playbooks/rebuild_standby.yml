---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a node a standby of the current primary again: the old primary after a failover, or any standby after a long outage.
# Without pgha_target it rebuilds every node that needs it, one at a time. Diverged data is kept next to the data directory.
# On a standby cluster, it rebuilds the nodes from the source.
#
#   ansible-playbook -i <inventory> playbooks/rebuild_standby.yml [-e pgha_target=n1] [-e pgha_rebuild=clone]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check that the standby can be rebuilt
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.rebuild_standby.check
        with:
          target: "{{ pgha_config.target }}"
          how: "{{ pgha_config.rebuild }}"
          max_rate: "{{ pgha_config.clone_max_rate }}"
      register: pgha_rebuild_order

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_rebuild_order.lines }}"

- name: Rebuild the standby
  hosts: pgha_database
  serial: 1
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: inventory_hostname not in hostvars['localhost']['pgha_rebuild_order']['targets']

    - name: Rebuild the standby from the primary
      ansible.builtin.include_tasks: tasks/rebuild.yml
      when: "'follows' not in hostvars['localhost']['pgha_rebuild_order']"

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true
      when: "'follows' in hostvars['localhost']['pgha_rebuild_order']"

    - name: Rebuild the node of a standby cluster from its source
      ansible.builtin.include_role:
        name: pgha.cluster.common_site
        tasks_from: follow
      vars:
        __common_site_rebuild: true
      when: "'follows' in hostvars['localhost']['pgha_rebuild_order']"

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
