---
# SPDX-License-Identifier: GPL-3.0-or-later
# Included when the certificate is missing, expires soon, or has the wrong names or issuer. The new key and certificate are
# prepared in another directory, because the service would not start with one and not the other.
- name: Check that a certificate authority is configured
  ansible.builtin.assert:
    that: __common_tls.ca_certificate | length > 0 and __common_tls.ca_key | length > 0
    fail_msg: >-
      Set {{ role_name }}_tls_ca_certificate and {{ role_name }}_tls_ca_key: this certificate authority signs the server
      certificate. The role pgha.cluster.secrets creates one.
    quiet: true

- name: Report the new certificate
  ansible.builtin.debug:
    msg: "A deploy would issue {{ __common_tls.path }}.crt."
  changed_when: true
  when: ansible_check_mode

- name: Replace the key and the certificate
  when: not ansible_check_mode
  vars:
    __common_draft: "{{ __common_tls.path | dirname }}/.pgha-tls/{{ __common_tls.path | basename }}"
  block:
    - name: Create the directory for the drafts
      ansible.builtin.file:
        path: "{{ __common_draft | dirname }}"
        state: directory
        owner: root
        mode: "0700"
        follow: false

    - name: Generate the server key on the node
      community.crypto.openssl_privatekey:
        path: "{{ __common_draft }}.key"
        type: ECC
        curve: secp256r1
        owner: "{{ __common_tls.owner }}"
        group: "{{ __common_tls.owner }}"
        mode: "0600"

    - name: Create the certificate signing request
      community.crypto.openssl_csr_pipe:
        privatekey_path: "{{ __common_draft }}.key"
        common_name: "{{ __common_tls.common_name | default(inventory_hostname) }}"
        subject_alt_name: "{{ __common_tls.names }}"
      register: __common_request
      changed_when: false

    - name: Sign the certificate on the controller
      community.crypto.x509_certificate_pipe:
        provider: ownca
        csr_content: "{{ __common_request.csr }}"
        ownca_content: "{{ __common_tls.ca_certificate }}"
        ownca_privatekey_content: "{{ __common_tls.ca_key }}"
        # Backdated, so that a node whose clock is behind accepts it.
        ownca_not_before: "-1d"
        ownca_not_after: "+{{ __common_tls.days }}d"
      delegate_to: localhost
      become: false
      # The controller's value, not the one that a play sets for the nodes.
      environment:
        PYTHONPATH: "{{ lookup('ansible.builtin.env', 'PYTHONPATH') }}"
      register: __common_signed
      changed_when: false
      no_log: true

    - name: Write the server certificate
      pgha.cluster.place:
        files:
          - path: "{{ __common_draft }}.crt"
            owner: "{{ __common_tls.owner }}"
            group: "{{ __common_tls.owner }}"
            mode: "0644"
            content: "{{ __common_signed.certificate }}"

    - name: Install the server certificate
      ansible.builtin.command:
        argv: [mv, "--target-directory={{ __common_tls.path | dirname }}", "{{ __common_draft }}.key", "{{ __common_draft }}.crt"]
      changed_when: true
      notify: "{{ __common_tls.notify }}"
