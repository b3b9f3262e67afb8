---
# SPDX-License-Identifier: GPL-3.0-or-later
# Rebuilds a lost secrets file from the hosts. It changes no host, and never overwrites a file. No host has the key of the certificate
# authority, so the file gets a new authority, and the old one stays trusted. Deploy afterwards.
#
#   ansible-playbook -i <inventory> playbooks/recover_secrets.yml [-e pgha_recover_from=db1,backup1] [--check]
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml

- name: Read the secrets of the hosts
  hosts: "{{ __pgha_hosts }}"
  gather_facts: false
  ignore_unreachable: true
  vars_files: [vars/cluster.yml]
  environment: "{{ pgha_module_environment }}"
  tasks:
    - name: Read the identity
      ansible.builtin.import_tasks: tasks/read_identity.yml

- name: Rebuild the secrets file
  hosts: localhost
  become: false
  any_errors_fatal: true
  gather_facts: false
  vars_files: [vars/cluster.yml]
  tasks:
    - name: Read what no host has from the file of the other site
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
      vars:
        secrets_file: "{{ pgha_config.recover_with | expanduser | realpath }}"
        secrets_new_cluster: false
      when: pgha_config.recover_with | length > 0

    - name: Generate what no host has
      ansible.builtin.include_role:
        name: pgha.cluster.secrets
        tasks_from: values
      when: not pgha_config.recover_with
      vars:
        # TLS libraries look an issuer up by its name, so the old and the new authority must not share one.
        secrets_cluster_name: "{{ pgha_config.cluster_name[:24] }} {{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"

    - name: Write the secrets file
      pgha.cluster._identity:
        state: recovered
        path: "{{ pgha_secrets_file }}"
        hosts: "{{ pgha_config.recover_from or pgha_topology.addresses | list }}"
      register: __pgha_recovered

    - name: Show what was recovered
      ansible.builtin.debug:
        msg: "{{ __pgha_recovered.lines }}"
