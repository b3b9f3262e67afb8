---
# SPDX-License-Identifier: GPL-3.0-or-later
# Saves the CA certificate and prints the connection strings.
- name: Show how to connect
  hosts: localhost
  become: false
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  vars:
    __pgha_trusted: "{{ pgha_secrets.tls_ca_certificate ~ pgha_config.authorities }}"
    __pgha_ca_file: "{{ pgha_secrets_file | dirname }}/{{ pgha_config.cluster_name }}-ca.crt"
  tasks:
    - name: Stop if there is no PostgreSQL
      ansible.builtin.meta: end_play
      when: pgha_config.service | length > 0

    - name: Save the CA certificate beside the secrets file
      ansible.builtin.copy:
        dest: "{{ __pgha_ca_file }}"
        content: "{{ __pgha_trusted }}"
        mode: "0644"
      when: not ansible_check_mode and (__pgha_ca_file is not file or lookup('ansible.builtin.file', __pgha_ca_file, rstrip=false) != __pgha_trusted)

    - name: Connection strings
      ansible.builtin.debug:
        msg: "{{ pgha_config.proxies | pgha.cluster.connection_strings(hostvars[groups['pgha_database'] | first], __pgha_ca_file) }}"
