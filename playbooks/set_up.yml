---
# SPDX-License-Identifier: GPL-3.0-or-later
# Internal: the phases of deploy.yml that change the hosts. Do not run it alone: it needs the results of the earlier plays.
- name: Compare with the last deploy
  ansible.builtin.import_playbook: private/_compare.yml

- name: Prepare the hosts
  ansible.builtin.import_playbook: private/_hosts.yml

- name: Trust the authorities of the new certificates
  ansible.builtin.import_playbook: private/_trust.yml
  vars:
    __pgha_keep_former: true

- name: Set up the database nodes
  ansible.builtin.import_playbook: private/_nodes.yml

- name: Stop trusting the former authorities
  ansible.builtin.import_playbook: private/_trust.yml
  vars:
    __pgha_keep_former: false

- name: Apply the settings and the access rules
  ansible.builtin.import_playbook: private/_access.yml

- name: Set up the application's roles and databases
  ansible.builtin.import_playbook: private/_application.yml

- name: Set up the proxies
  ansible.builtin.import_playbook: private/_proxies.yml

- name: Start the backups
  ansible.builtin.import_playbook: set_up_backups.yml

- name: Record the deploy
  ansible.builtin.import_playbook: private/_record.yml

- name: Set up the replicas
  ansible.builtin.import_playbook: private/_replicas.yml
