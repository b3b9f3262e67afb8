---
# SPDX-License-Identifier: GPL-3.0-or-later
# Saves the CA certificate and prints the connection strings.
- name: Show how to connect
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Stop if there is no PostgreSQL
      ansible.builtin.meta: end_play
      when: pgha_config.service | length > 0

    - name: Save the CA certificate beside the secrets file
      pgha.cluster._check:
        call: operations.deploy.publish_connection
        with:
          layout: "{{ pgha_config.proxies }}"
          authorities: "{{ pgha_secrets.tls_ca_certificate ~ pgha_config.authorities }}"
          ca_file: "{{ pgha_secrets_file | dirname }}/{{ pgha_config.cluster_name }}-ca.crt"
      register: __pgha_connection

    - name: Connection strings
      ansible.builtin.debug:
        msg: "{{ __pgha_connection.lines }}"
