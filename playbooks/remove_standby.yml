---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes a standby from the cluster; the inventory still names it, and is changed afterwards. Its data stays where it is.
# Interrupted, it completes when it is run again; the status says that it was begun.
#
#   ansible-playbook -i <inventory> playbooks/remove_standby.yml -e pgha_target=n3 [--check --diff]
- name: (1/5) Refuse what could not stay
  ansible.builtin.import_playbook: refuse.yml
  vars:
    pgha_leaving: "{{ __pgha_target }}"

- name: (2/5) Discover
  ansible.builtin.import_playbook: discover.yml
  vars:
    pgha_play: (2/5) Discover

- name: (3/5) Refuse
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Judge whether the server may be removed
      pgha.cluster.cluster_remove_check:
        target: "{{ __pgha_target }}"
        servers: "{{ hostvars | pgha.cluster.discovered(groups['pgha_database'], __pgha_stack) }}"
        vote: "{{ pgha_expected.vote }}"
        fenced: "{{ pgha_expected.fenced }}"
        accept_split_brain: "{{ pgha_expected.accept_split_brain }}"
      register: pgha_removal

    - name: Show what will happen
      ansible.builtin.debug:
        msg: "{{ pgha_removal.lines }}"

    # The deploy at the end needs them; here nothing has been changed yet.
    - name: Read the secrets of the cluster
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
        secrets_new_cluster: false

- name: (4/5) Stop it
  hosts: pgha_database
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  vars:
    pgha_removal: "{{ hostvars['localhost']['pgha_removal'] }}"
  tasks:
    - name: Leave the other servers alone
      ansible.builtin.meta: end_host
      when: inventory_hostname not in [pgha_removal.primary, __pgha_target if pgha_removal.reached else '']

    - name: Release it
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: release
      when: inventory_hostname == pgha_removal.primary

    - name: Let it leave
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ __pgha_stack }}"
        tasks_from: leave
      when: inventory_hostname == __pgha_target

- name: (5/5) Go on without it
  ansible.builtin.import_playbook: deploy.yml
  vars:
    pgha_leaving: "{{ __pgha_target }}"
    pgha_leaving_slot: "{{ hostvars['localhost']['pgha_removal']['slot'] }}"
