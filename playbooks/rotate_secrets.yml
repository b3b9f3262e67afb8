---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces the passwords of the cluster's own database roles, and the server keys and certificates. Replication and client sessions go
# on, except that new certificates restart Pgpool-II. It ends with a deploy, which also completes an interrupted run.
#
#   ansible-playbook -i <inventory> playbooks/rotate_secrets.yml [-e pgha_rotate=passwords|certificates] [--check]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Generate new passwords
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  vars:
    secrets_file: "{{ pgha_secrets_file }}"
    secrets_new_cluster: false
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.rotate_secrets.check

    - name: Read the cluster secrets
      ansible.builtin.include_role:
        name: pgha.cluster.secrets

    - name: Replace the passwords in the secrets file
      when: "'passwords' in pgha_config.rotate"
      block:
        - name: Write the new passwords
          pgha.cluster.secrets_rotation:
            path: "{{ pgha_secrets_file }}"
          register: __pgha_rotation

        - name: Read them
          ansible.builtin.include_role:
            name: pgha.cluster.secrets

        - name: Show where they are
          ansible.builtin.debug:
            msg:
              - "New passwords are in {{ pgha_secrets_file }}. Back it up, and copy it to every other controller."
              - "The previous ones are in {{ __pgha_rotation.previous }}."
          when: not ansible_check_mode

# A role has only one password, so a standby cannot reconnect between these two steps. A deploy would take much longer between them.
- name: Change the passwords
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there are none to change
      ansible.builtin.meta: end_play
      when: "'passwords' not in pgha_config.rotate or pgha_config.service | length > 0"

    - name: Find the primary
      ansible.builtin.import_tasks: tasks/find_primary.yml

    - name: Change them on the primary
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: users
      when: __pgha_is_primary

    - name: Change them in the password files
      ansible.builtin.include_role:
        name: pgha.cluster.postgresql
        tasks_from: passwords

- name: Inspect the hosts
  ansible.builtin.import_playbook: private/_inspect.yml

- name: Update the other services, and the certificates
  ansible.builtin.import_playbook: set_up.yml
  vars:
    pgha_thorough: true
    postgresql_tls_renew: &renew "{{ 'certificates' in pgha_config.rotate }}"
    etcd_tls_renew: *renew
    pgbackrest_tls_renew: *renew
    pgbouncer_tls_renew: *renew
    pgpool_tls_renew: *renew

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml
