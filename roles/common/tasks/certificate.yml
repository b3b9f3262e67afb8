---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gives a service the certificate `__common_tls.path`.crt and its key. The other keys of `__common_tls` are owner, own (the user's
# certificate and key, if any), names, ca_certificate, ca_key, days, renew_days, renew (even if it is not due), notify, and
# optionally common_name. The first authority in ca_certificate signs, and a certificate of any of them is kept.
- name: Install the user's own certificate
  pgha.cluster.place:
    files:
      - path: "{{ __common_tls.path }}.key"
        owner: "{{ __common_tls.owner }}"
        group: "{{ __common_tls.owner }}"
        mode: "0600"
        content: "{{ __common_tls.own.key }}"
      - path: "{{ __common_tls.path }}.crt"
        owner: "{{ __common_tls.owner }}"
        group: "{{ __common_tls.owner }}"
        mode: "0644"
        content: "{{ __common_tls.own.certificate }}"
  diff: false
  no_log: true
  notify: "{{ __common_tls.notify }}"
  when: __common_tls.own | length > 0

- name: Use a certificate of the cluster's authority
  when: __common_tls.own | length == 0
  block:
    - name: Check for a server certificate
      ansible.builtin.stat:
        path: "{{ __common_tls.path }}.crt"
        get_checksum: false
      register: __common_certificate

    - name: Read the certificate
      community.crypto.x509_certificate_info:
        path: "{{ __common_tls.path }}.crt"
        valid_at:
          soon: "+{{ [__common_tls.renew_days, __common_tls.days // 2] | min }}d"
      register: __common_certified
      when: __common_certificate.stat.exists

    - name: Issue the server certificate
      ansible.builtin.include_tasks: "{{ role_path }}/../common/tasks/issue_certificate.yml"
      when: >-
        __common_tls.renew or not __common_certificate.stat.exists or not __common_certified.valid_at.soon
        or (__common_certified.subject_alt_name or []) | sort != __common_tls.names | sort
        or __common_certified.authority_key_identifier
        not in __common_tls.ca_certificate | community.crypto.split_pem | map('community.crypto.x509_certificate_info')
        | map(attribute='subject_key_identifier') | list
