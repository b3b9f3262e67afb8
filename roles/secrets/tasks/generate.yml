---
# SPDX-License-Identifier: GPL-3.0-or-later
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

- name: Create the directory of the secrets file
  ansible.builtin.file:
    path: "{{ secrets_file | dirname }}"
    state: directory
    mode: "0755"
  when: secrets_file | dirname not in ['', '.'] and secrets_file | dirname is not directory

- name: Write the secrets file
  ansible.builtin.copy:
    dest: "{{ secrets_file }}"
    content: |
      ---
      # Secrets of the cluster {{ secrets_cluster_name }}, generated once. Keep this file: no node can be added without it.
      # It may be encrypted in place: ansible-vault encrypt {{ secrets_file | basename }}
      {{ {'pgha_secrets': __secrets_generated} | to_nice_yaml(indent=2, width=1000) }}
    mode: "0600"
    force: false
  no_log: true
