---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the unit and the certificate of etcd
  pgha.cluster.place:
    files:
      - {path: /etc/pgha, state: directory, mode: "0755"}
      - {path: "{{ __etcd_directory | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __etcd_directory }}", state: directory, mode: "0755"}
      - {path: "{{ __etcd_state }}", state: directory, owner: pgha-etcd, group: pgha-etcd, mode: "0700"}
      - {path: "{{ __etcd_directory }}/ca.crt", mode: "0644", content: "{{ etcd_tls_ca_certificate }}"}
      - {path: "{{ __etcd_directory }}/etcdctl.env", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'etcdctl.env.j2') }}"}
      - {path: "{{ __etcd_unit }}", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'etcd.service.j2') }}"}
      - path: "{{ __etcd_directory }}/member"
        state: certificate
        owner: pgha-etcd
        group: pgha-etcd
        mode: "0600"
        certificate:
          common_name: "{{ __etcd_identity }}"
          names: ["IP:{{ __etcd_address }}"]
          ca_certificate: "{{ etcd_tls_ca_certificate }}"
          ca_key: "{{ etcd_tls_ca_key }}"
          renew: "{{ etcd_tls_renew }}"
