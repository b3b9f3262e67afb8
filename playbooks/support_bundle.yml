---
# SPDX-License-Identifier: GPL-3.0-or-later
# Writes one archive for a bug report or a post-mortem: the status, the configuration of every host, and all their logs merged into
# one timeline in UTC. Passwords and keys are masked. It changes nothing on the hosts, and skips those that are unreachable.
#
#   ansible-playbook -i <inventory> playbooks/support_bundle.yml [-e pgha_log_hours=24] [-e pgha_output_directory=.]
- name: Read the inventory
  ansible.builtin.import_playbook: private/_resolve.yml

- name: Check the options
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Check pgha_log_hours
      ansible.builtin.set_fact:
        __pgha_hours: "{{ pgha_config.log_hours }}"

- name: Show the status
  ansible.builtin.import_playbook: private/_status.yml

- name: Collect the configuration and the logs
  hosts: "{{ __pgha_hosts }}"
  gather_facts: false
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  ignore_unreachable: true
  tasks:
    - name: Read the files, the state and the logs
      pgha.cluster._node:
        call: operations.support_bundle.collect
        with:
          hours: "{{ hostvars['localhost']['__pgha_hours'] }}"
      register: __pgha_support
      no_log: true

- name: Write the bundle
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Read the secrets to mask
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
        tasks_from: read
      vars:
        secrets_file: "{{ pgha_secrets_file }}"
      when: pgha_secrets_file is file

    - name: Mask the secrets and write the archive
      pgha.cluster._support_bundle:
        path: "{{ pgha_config.output_path }}/support-{{ pgha_config.cluster_name }}-{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}.tar.gz"
        hosts: >-
          {{ dict(pgha_topology.addresses | zip(pgha_topology.addresses | map('extract', hostvars, ['__pgha_support', 'packed'])
          | map('default', ''))) }}
        texts: "{{ __pgha_texts | combine(__pgha_further_texts | default({})) }}"
      vars:
        __pgha_texts:
          status.json: "{{ pgha_status.report | to_nice_json }}"
          status.txt: "{{ pgha_status.lines | join('\n') }}"
      register: __pgha_bundle

    - name: Show where it is
      ansible.builtin.debug:
        msg: "{{ __pgha_bundle.lines }}"
