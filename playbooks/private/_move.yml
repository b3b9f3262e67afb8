---
# SPDX-License-Identifier: GPL-3.0-or-later
# The end of a deploy with a logical move: admits the other side, and on the read-only side copies what is missing.
- name: Follow the source of a logical move
  hosts: "{{ __pgha_backup_hosts }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [../vars/cluster.yml, ../vars/backups.yml, ../vars/move.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there is none
      ansible.builtin.meta: end_play
      when: not pgha_config.move

    - name: Prepare the nodes
      when: __pgha_is_node
      block:
        - name: Find the primary
          ansible.builtin.include_tasks: ../tasks/find_primary.yml

        - name: Install the authority of the other side
          pgha.cluster.place:
            files: [{path: "{{ __pgha_move_peer.ca_file }}", mode: "0644", content: "{{ __pgha_move_peer.ca }}"}]

    - name: Follow
      when: __pgha_is_primary | default(false)
      block:
        - name: Create the role of the move
          pgha.cluster._node:
            call: postgres.contents.objects.create
            with:
              instance: {port: "{{ postgresql_port }}"}
              roles: [{name: pgha_move, password: "{{ __pgha_move_password }}", attributes: [LOGIN, SUPERUSER]}]

        - name: Check and copy
          ansible.builtin.include_tasks: ../tasks/move.yml
          vars:
            __pgha_move_state: following

    - name: Back up the copy
      ansible.builtin.include_tasks: ../tasks/take_backup.yml
      vars:
        __pgha_backup_kind: full
      when: not ansible_check_mode and pgha_config.backup | length > 0 and hostvars[__pgha_backup_primary]['__pgha_moved'].copied | length > 0

- name: Let PgBouncer use the copied databases
  ansible.builtin.import_playbook: _application.yml
  # With `when`, Ansible would start each of its tasks on each node, only to skip it.
  vars:
    __pgha_not_needed: "{{ not (pgha_config.move and pgha_config.proxies.pgbouncer) }}"
