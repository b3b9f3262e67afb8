---
# SPDX-License-Identifier: GPL-3.0-or-later
# Applies changed PostgreSQL settings and pg_hba.conf on all nodes with a reload, and who may connect also to the proxies.
# Lists the settings that need a restart.
#
#   ansible-playbook -i <inventory> playbooks/reload.yml [--check --diff]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the cluster state
  ansible.builtin.import_playbook: private/_discover.yml

- name: Check the identity and the secrets of the nodes
  ansible.builtin.import_playbook: private/_identity.yml

- name: Check that PostgreSQL can be reloaded
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check the preconditions
      pgha.cluster._check:
        call: operations.reload.check
      register: pgha_reload

    - name: Show the plan
      ansible.builtin.debug:
        msg: "{{ pgha_reload.lines }}"

- name: Reload the proxies
  hosts: "{{ ['pgha_database'] + groups['pgha_proxy'] | default([]) }}"
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Stop if there are none
      ansible.builtin.meta: end_play
      when: not pgha_config.proxies.hosts

    - name: Check who could connect through the proxies
      ansible.builtin.include_tasks: tasks/check_access.yml

    - name: Write who may connect, and reload
      ansible.builtin.include_tasks: tasks/proxies.yml
      vars:
        __pgha_entry: access
        __pgha_proxies: "{{ pgha_config.local_proxies }}"

- name: Trust the authorities of the new certificates
  ansible.builtin.import_playbook: private/_trust.yml
  vars:
    __pgha_keep_former: true

- name: Reload PostgreSQL
  hosts: pgha_database
  any_errors_fatal: true
  max_fail_percentage: 99
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Write the configuration and reload
      ansible.builtin.include_role:
        name: "pgha.cluster.stack_{{ pgha_config.stack }}"
        tasks_from: reload

- name: Stop trusting the former authorities
  ansible.builtin.import_playbook: private/_trust.yml
  vars:
    __pgha_keep_former: false

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Report pending restarts
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Find the settings that need a restart
      pgha.cluster._check:
        call: operations.reload.report
        with:
          expected: "{{ pgha_config.expected }}"
      register: pgha_reloaded

    - name: Show the pending settings and the next command
      ansible.builtin.debug:
        msg: "{{ pgha_reloaded.lines }}"
