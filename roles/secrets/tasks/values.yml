---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets `__secrets_generated`, and writes nothing.
- name: Generate the key of the certificate authority
  community.crypto.openssl_privatekey_pipe:
    type: ECC
    curve: secp256r1
  register: __secrets_ca_key
  check_mode: false
  changed_when: false
  no_log: true

- name: Create the signing request of the certificate authority
  community.crypto.openssl_csr_pipe:
    privatekey_content: "{{ __secrets_ca_key.privatekey }}"
    common_name: "{{ secrets_cluster_name }} certificate authority"
    basic_constraints: ["CA:TRUE", "pathlen:0"]
    basic_constraints_critical: true
    key_usage: [keyCertSign, cRLSign]
    key_usage_critical: true
  register: __secrets_ca_request
  check_mode: false
  changed_when: false
  no_log: true

- name: Self-sign the certificate of the certificate authority
  community.crypto.x509_certificate_pipe:
    provider: selfsigned
    privatekey_content: "{{ __secrets_ca_key.privatekey }}"
    csr_content: "{{ __secrets_ca_request.csr }}"
    # Backdated, so that a node whose clock is behind accepts it.
    selfsigned_not_before: "-1d"
    selfsigned_not_after: "+{{ secrets_ca_days }}d"
  register: __secrets_ca_certificate
  check_mode: false
  changed_when: false
  no_log: true

- name: Generate the passwords and keys
  ansible.builtin.set_fact:
    __secrets_generated:
      replication_password: "{{ lookup('ansible.builtin.password', '/dev/null', length=40, chars=['ascii_letters', 'digits']) }}"
      rewind_password: "{{ lookup('ansible.builtin.password', '/dev/null', length=40, chars=['ascii_letters', 'digits']) }}"
      monitor_password: "{{ lookup('ansible.builtin.password', '/dev/null', length=40, chars=['ascii_letters', 'digits']) }}"
      corosync_key: "{{ lookup('ansible.builtin.password', '/dev/null', length=256, chars=['ascii_letters', 'digits']) }}"
      agent_key: "{{ lookup('ansible.builtin.password', '/dev/null', length=64, chars=['ascii_letters', 'digits']) }}"
      tls_ca_certificate: "{{ __secrets_ca_certificate.certificate }}"
      tls_ca_key: "{{ __secrets_ca_key.privatekey }}"
  no_log: true
