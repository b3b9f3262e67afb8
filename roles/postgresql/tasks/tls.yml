---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check for a server certificate
  ansible.builtin.stat:
    path: "{{ postgresql_config_directory }}/pgha-server.crt"
    get_checksum: false
  register: __postgresql_certificate

- name: Read the certificate
  community.crypto.x509_certificate_info:
    path: "{{ postgresql_config_directory }}/pgha-server.crt"
    valid_at:
      soon: "+{{ [postgresql_tls_renew_days, postgresql_tls_days // 2] | min }}d"
  register: __postgresql_certified
  when: __postgresql_certificate.stat.exists

- name: Issue the server certificate
  ansible.builtin.include_tasks: certificate.yml
  # In check mode the configuration directory may not exist yet, even if the packages are installed.
  when:
    - __postgresql_deployed and __postgresql_certificate_due
    - not ansible_check_mode or __postgresql_certificate.stat.exists
