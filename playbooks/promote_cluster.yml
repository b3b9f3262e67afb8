---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a standby cluster the primary one, redundant and backed up. A source of ours stops its writes and follows; a foreign source
# is stopped by you when the playbook asks. If the source is lost, it states the last commit received, and needs pgha_accept.
# With method: logical it compares both sides before it asks, and stops and turns round any source itself.
# After an interruption, run it again. With --check it only shows the plan.
#
#   ansible-playbook -i <inventory> playbooks/promote_cluster.yml [-e pgha_confirm=<cluster>] [-e pgha_target=n2]
#   ansible-playbook -i <inventory> playbooks/promote_cluster.yml -e pgha_accept=source_down,data_loss
#   ansible-playbook -i <inventory> playbooks/promote_cluster.yml -e pgha_accept=peer_data_loss    # both sites have taken writes
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Plan the promotion
  ansible.builtin.import_playbook: private/_plan_promotion.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Read the secrets
  ansible.builtin.import_playbook: private/_secrets.yml

- name: Read the status of a logical copy
  ansible.builtin.import_playbook: private/_status.yml
  when: pgha_config.move | length > 0

- name: Compare a logical copy with its source
  ansible.builtin.import_playbook: private/_move_step.yml
  vars:
    __pgha_move_state: compared

- name: Check the source
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/promotion.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: not pgha_restored

    - name: Check the source and the WAL that has arrived
      pgha.cluster._node:
        call: site.calls.assess
        with:
          accept: "{{ pgha_config.accept }}"
          control_data: "{{ __pgha_control_data }}"
      register: __pgha_assessed
      when: __pgha_promotion.halt

    - name: Show the plan
      ansible.builtin.debug:
        msg: >-
          {{ [inventory_hostname ~ (' is the primary. Nothing is left to do.' if __pgha_promotion.complete else ' becomes the primary.')]
          + __pgha_assessed.lines | default([]) }}

- name: Confirm the promotion
  ansible.builtin.import_playbook: private/_confirm.yml

- name: Promote a logical copy
  ansible.builtin.import_playbook: private/_move_step.yml
  vars:
    __pgha_move_state: promoted
    __pgha_move_confirmed: true

- name: Promote the cluster
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/promotion.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip what is unreachable or done
      ansible.builtin.meta: end_host
      when: __pgha_nothing_to_do or __pgha_away

    # It leaves the plain standbys running.
    - name: Make the cluster manager forget its earlier terms
      ansible.builtin.include_tasks: tasks/halt.yml
      when: __pgha_promotion.halt

    - name: Take over from the source
      pgha.cluster._node:
        call: site.calls.promote
        with:
          accept: "{{ pgha_config.accept }}"
          control_data: "{{ __pgha_control_data }}"
      register: __pgha_taken_over
      when: pgha_restored and __pgha_promotion.promote

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __pgha_taken_over.lines }}"
      when: pgha_restored and __pgha_promotion.promote

    - name: Complete the start of the primary
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: start_restored

    # A foreign source does not have them.
    - name: Create the cluster's roles
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: users
      when: pgha_restored

- name: Find the standbys
  ansible.builtin.import_playbook: private/_plan_promotion.yml

- name: Join the standbys
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/promotion.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip the other nodes
      ansible.builtin.meta: end_host
      when: __pgha_nothing_to_do or inventory_hostname not in __pgha_promotion.standbys

    - name: Join the standby
      ansible.builtin.include_tasks: tasks/rebuild.yml

- name: Set up the application's roles and databases
  ansible.builtin.import_playbook: private/_application.yml
  when: not (ansible_check_mode or pgha_config.move or hostvars['localhost']['pgha_promotion']['complete'])

- name: Back up the promoted cluster
  hosts: "{{ __pgha_backup_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/backups.yml, vars/promotion.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip what is unreachable or done
      ansible.builtin.meta: end_host
      when: __pgha_nothing_to_do or __pgha_away

    - name: Start the backups
      when: pgha_config.backup | length > 0
      block:
        - name: Create the stanza
          ansible.builtin.import_tasks: tasks/stanza.yml

        - name: Start the timers
          ansible.builtin.include_tasks: tasks/pgbackrest.yml
          vars:
            __pgha_entry: timers

        - name: Back up the new timeline
          ansible.builtin.import_tasks: tasks/take_backup.yml
          vars:
            __pgha_backup_kind: full

    - name: Record that the promotion is complete
      pgha.cluster._node:
        call: site.calls.manage
      when: __pgha_is_node

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Show how to connect
  ansible.builtin.import_playbook: private/_connect.yml
