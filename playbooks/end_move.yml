---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends a logical move after the promotion, or abandons it before, from the inventory of either side. The side that takes the writes
# goes on; the databases of the other refuse connections, and keep their data. After an interruption, run it again.
#
#   ansible-playbook -i <inventory> playbooks/end_move.yml [-e pgha_confirm=<cluster>] [-e pgha_accept=source_down]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Require a move
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Refuse an inventory without one
      ansible.builtin.assert:
        that: pgha_config.move | length > 0
        fail_msg: "This needs pgha_standby_of or pgha_standby_cluster with method: logical. If you have removed it, put it back and deploy."
        quiet: true

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Read the secrets
  ansible.builtin.import_playbook: private/_secrets.yml

- name: Show the plan
  ansible.builtin.import_playbook: private/_move_step.yml
  vars:
    __pgha_move_state: absent
    __pgha_move_plan: true

- name: Confirm the end
  ansible.builtin.import_playbook: private/_confirm.yml

- name: End the move
  ansible.builtin.import_playbook: private/_move_step.yml
  vars:
    __pgha_move_state: absent
    __pgha_move_confirmed: true

- name: Remove the rest from the nodes
  hosts: pgha_database
  gather_facts: false
  vars_files: [vars/cluster.yml, vars/move.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Skip a node that is unreachable
      ansible.builtin.meta: end_host
      when: ansible_facts['distribution'] is not defined

    - name: Load the PostgreSQL paths of this platform
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: platform
        public: true

    - name: Drop the slots that a switchover has left on a standby
      pgha.cluster._node:
        call: postgres.contents.objects.create
        with:
          instance: {port: "{{ postgresql_port }}"}
          steps:
            - name: the slots of the move
              sql: "SELECT pg_drop_replication_slot(slot_name) {{ __pgha_left }}"
              unless: "SELECT count(*) = 0 {{ __pgha_left }}"
      vars:
        __pgha_left: FROM pg_replication_slots AS s WHERE slot_name ~ '^pghamove_' AND NOT to_jsonb(s) @> jsonb_build_object('synced', true)
      when: hostvars[inventory_hostname]['stack_' ~ pgha_config.stack ~ '_discovered'].postgres.role == 'standby'

    - name: Remove the files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: ["{{ __pgha_move_ca_file }}", "{{ __postgresql_socket_directory }}/pgha-move.lock", "{{ __postgresql_socket_directory }}/pgha-move.follower"]

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
