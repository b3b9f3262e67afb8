---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the configuration, the unit and the certificate of ZooKeeper
  pgha.cluster.place:
    files:
      - {path: "{{ __zookeeper_directory | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __zookeeper_directory }}", state: directory, mode: "0755"}
      - {path: "{{ __zookeeper_data }}", state: directory, owner: pgha-zookeeper, group: pgha-zookeeper, mode: "0700"}
      - {path: "{{ __zookeeper_data }}/myid", mode: "0644", content: "{{ __zookeeper_names.index(inventory_hostname) + 1 }}\n"}
      - {path: "{{ __zookeeper_directory }}/ca.crt", mode: "0644", content: "{{ zookeeper_tls_ca_certificate }}"}
      - {path: "{{ __zookeeper_directory }}/zoo.cfg", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'zoo.cfg.j2') }}"}
      - {path: "{{ __zookeeper_unit }}", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'pgha-zookeeper.service.j2') }}"}
      - path: "{{ __zookeeper_directory }}/server"
        state: certificate
        owner: pgha-zookeeper
        group: pgha-zookeeper
        mode: "0600"
        certificate:
          names: ["IP:{{ __zookeeper_address }}"]
          ca_certificate: "{{ zookeeper_tls_ca_certificate }}"
          ca_key: "{{ zookeeper_tls_ca_key }}"
          renew: "{{ zookeeper_tls_renew }}"
