---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the certificate of etcd's authority
  pgha.cluster.place:
    files:
      - {path: "{{ __failover_agent_tls }}", state: directory, mode: "0755"}
      - {path: "{{ __failover_agent_etcd.ca }}", mode: "0644", content: "{{ failover_agent_tls_ca_certificate }}"}

- name: Set up the certificate of pgha-agent
  ansible.builtin.import_tasks: ../../common/tasks/certificate.yml
  vars:
    __common_tls:
      path: "{{ __failover_agent_tls }}/client"
      owner: "{{ __failover_agent_user }}"
      own: {}
      names: ["DNS:{{ failover_agent_name }}"]
      ca_certificate: "{{ failover_agent_tls_ca_certificate }}"
      ca_key: "{{ failover_agent_tls_ca_key }}"
      days: 3650
      renew_days: 1825
      renew: "{{ failover_agent_tls_renew }}"
      notify: []
