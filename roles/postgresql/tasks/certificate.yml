---
# SPDX-License-Identifier: GPL-3.0-or-later
# There is none, or its names, its authority or its time are not what they should be.
- name: Refuse to sign it without an authority
  ansible.builtin.assert:
    that: postgresql_tls_ca_certificate | length > 0 and postgresql_tls_ca_key | length > 0
    fail_msg: >-
      Set postgresql_tls_ca_certificate and postgresql_tls_ca_key: the server gets a certificate that this authority signs. The
      collection's role secrets makes one.
    quiet: true

- name: Make the server's key, which never leaves it
  community.crypto.openssl_privatekey:
    path: "{{ postgresql_config_directory }}/pgha-server.key"
    type: ECC
    curve: secp256r1
    owner: postgres
    group: postgres
    mode: "0600"

- name: Ask for a certificate
  community.crypto.openssl_csr_pipe:
    privatekey_path: "{{ postgresql_config_directory }}/pgha-server.key"
    common_name: "{{ inventory_hostname }}"
    subject_alt_name: "{{ postgresql_tls_names }}"
  register: __postgresql_request
  changed_when: false

- name: Sign it on the controller, where the authority's key is
  community.crypto.x509_certificate_pipe:
    provider: ownca
    csr_content: "{{ __postgresql_request.csr }}"
    ownca_content: "{{ postgresql_tls_ca_certificate }}"
    ownca_privatekey_content: "{{ postgresql_tls_ca_key }}"
    # A server whose clock is behind must not refuse what was made a moment ago.
    ownca_not_before: "-1d"
    ownca_not_after: "+{{ postgresql_tls_days }}d"
  delegate_to: localhost
  become: false
  # The controller's own, and not what a play gives to the servers.
  environment:
    PYTHONPATH: "{{ lookup('ansible.builtin.env', 'PYTHONPATH') }}"
  register: __postgresql_signed
  changed_when: false
  no_log: true

- name: Place the certificate
  pgha.cluster.place:
    files:
      - path: "{{ postgresql_config_directory }}/pgha-server.crt"
        owner: postgres
        group: postgres
        mode: "0644"
        content: "{{ __postgresql_signed.certificate }}"
  notify: Reload PostgreSQL
