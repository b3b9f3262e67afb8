---
# SPDX-License-Identifier: GPL-3.0-or-later
# Included when the certificate is missing, expires soon, or has the wrong names or issuer.
- name: Check that a certificate authority is configured
  ansible.builtin.assert:
    that: postgresql_tls_ca_certificate | length > 0 and postgresql_tls_ca_key | length > 0
    fail_msg: >-
      Set postgresql_tls_ca_certificate and postgresql_tls_ca_key: this certificate authority signs the server certificate. The role
      pgha.cluster.secrets creates one.
    quiet: true

- name: Generate the server key on the node
  community.crypto.openssl_privatekey:
    path: "{{ postgresql_config_directory }}/pgha-server.key"
    type: ECC
    curve: secp256r1
    owner: postgres
    group: postgres
    mode: "0600"

- name: Create the certificate signing request
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ postgresql_config_directory }}/pgha-server.key"
    common_name: "{{ inventory_hostname }}"
    subject_alt_name: "{{ postgresql_tls_names }}"
  register: __postgresql_request
  changed_when: false

- name: Sign the certificate on the controller
  community.crypto.x509_certificate_pipe:
    provider: ownca
    csr_content: "{{ __postgresql_request.csr }}"
    ownca_content: "{{ postgresql_tls_ca_certificate }}"
    ownca_privatekey_content: "{{ postgresql_tls_ca_key }}"
    # Backdated, so that a node whose clock is behind accepts it.
    ownca_not_before: "-1d"
    ownca_not_after: "+{{ postgresql_tls_days }}d"
  delegate_to: localhost
  become: false
  # The controller's value, not the one that a play sets for the nodes.
  environment:
    PYTHONPATH: "{{ lookup('ansible.builtin.env', 'PYTHONPATH') }}"
  register: __postgresql_signed
  changed_when: false
  no_log: true

- name: Install the server certificate
  pgha.cluster.place:
    files:
      - path: "{{ postgresql_config_directory }}/pgha-server.crt"
        owner: postgres
        group: postgres
        mode: "0644"
        content: "{{ __postgresql_signed.certificate }}"
  notify: Reload PostgreSQL
