---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Set up the server certificate
  ansible.builtin.import_tasks: ../../common/tasks/certificate.yml
  vars:
    __common_tls:
      path: "{{ postgresql_config_directory }}/pgha-server"
      owner: postgres
      own: "{{ postgresql_tls_own }}"
      names: "{{ postgresql_tls_names }}"
      ca_certificate: "{{ postgresql_tls_ca_certificate }}"
      ca_key: "{{ postgresql_tls_ca_key }}"
      days: "{{ postgresql_tls_days }}"
      renew_days: "{{ postgresql_tls_renew_days }}"
      renew: "{{ postgresql_tls_renew }}"
      notify: Reload PostgreSQL
  when: __postgresql_deployed
