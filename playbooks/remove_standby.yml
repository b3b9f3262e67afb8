---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes a standby from the cluster. Remove it from the inventory only afterwards. Its data is kept, and its secrets are deleted.
# On the stack vote, a node that is also put into the group pgha_vote becomes the witness.
# An interrupted run can be repeated; until then the status reports the unfinished removal.
#
#   ansible-playbook -i <inventory> playbooks/remove_standby.yml -e pgha_target=n3 [--check --diff]
- name: Validate the inventory without the node
  ansible.builtin.import_playbook: validate.yml
  vars:
    pgha_leaving: "{{ pgha_config.target }}"

- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Check that the node can be removed
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.remove_standby.check
        with:
          target: "{{ pgha_config.target }}"
          witness: "{{ pgha_config.expected.vote }}"
          fenced: "{{ pgha_config.expected.fenced }}"
          accept_split_brain: "{{ pgha_config.expected.accept_split_brain }}"
      register: pgha_removal

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_removal.lines }}"

    # The final deploy needs them, so fail now, before anything has changed.
    - name: Read the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false

- name: Stop the node
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_removal: "{{ hostvars['localhost']['pgha_removal'] }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: inventory_hostname not in [pgha_removal.primary, pgha_config.target if pgha_removal.reached else '']

    - name: Mark the node as being removed
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: release
      when: inventory_hostname == pgha_removal.primary

    - name: Stop the health endpoints and the alerts
      ansible.builtin.include_role:
        name: pgha.cluster.common_node
        tasks_from: leave
      when: inventory_hostname == pgha_config.target

    - name: Stop its backup services
      ansible.builtin.include_role:
        name: pgha.cluster.pgbackrest
        tasks_from: disable
      loop: "{{ pgha_config.repositories | list }}"
      loop_control:
        loop_var: pgbackrest_cluster
      when: inventory_hostname == pgha_config.target

    - name: Take the node out of the cluster
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: leave
      when: inventory_hostname == pgha_config.target

    - name: Stop its proxies, and delete its passwords and keys
      pgha.cluster._node:
        call: node.removal_calls.leave
        with:
          cluster: "{{ pgha_config.cluster_name }}"
          duties:
            node: true
            stays_witness: "{{ inventory_hostname == pgha_topology.vote }}"
            config: "{{ postgresql_config_directory | default(omit) }}"
            password_file: "{{ postgresql_password_file | default(omit) }}"
      when: inventory_hostname == pgha_config.target and not ansible_check_mode

- name: Resolve the configuration without the node
  ansible.builtin.import_playbook: validate.yml
  vars: &without
    pgha_leaving: "{{ hostvars['localhost']['pgha_removal']['target'] }}"

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml
  vars: *without

- name: Reconfigure the remaining hosts
  ansible.builtin.import_playbook: set_up.yml
  vars: *without

- name: Delete the removed node
  hosts: "{{ __pgha_nodes }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars: *without
  tasks:
    - name: Delete the node from the cluster configuration
      pgha.cluster._node:
        call: control.tasks.forget
        with:
          name: "{{ pgha_leaving }}"
          slot: "{{ hostvars['localhost']['pgha_removal']['slot'] }}"
          limits: "{{ pgha_limits }}"
      throttle: 1

    - name: Show the next step
      ansible.builtin.debug:
        msg:
          - "{{ pgha_leaving }} has left the cluster. {{ hostvars['localhost']['pgha_removal']['kept'] }}"
          - "Next: remove {{ pgha_leaving }} from {{ 'the database nodes of the inventory' if __pgha_stays else 'the inventory' }}."
      run_once: true

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
  vars: *without

- name: Show how to connect
  ansible.builtin.import_playbook: private/_connect.yml
