---
# SPDX-License-Identifier: GPL-3.0-or-later
# S4: pg_rewind would delete the moved-aside copy of a tablespace.
- name: Install the programs that Patroni runs
  pgha.cluster.place:
    programs: "{{ {__patroni_rewind: 'postgres.rebuild.tablespace_isolation', __patroni_may_promote: 'patroni.quorum'} }}"
    files: "{{ lookup('ansible.builtin.template', 'programs.yml.j2') | from_yaml }}"

- name: Write the configuration and the certificate of Patroni
  pgha.cluster.place:
    files:
      - {path: "{{ __patroni_tls }}/ca.crt", mode: "0644", content: "{{ patroni_tls_ca_certificate }}"}
      - {path: "{{ __patroni_state | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __patroni_state }}", state: directory, owner: postgres, group: postgres, mode: "0700"}
      - {path: "{{ __patroni_drop_in | dirname }}", state: directory, mode: "0755"}
      # Before the configuration, without which the packaged unit does not start.
      - {path: "{{ __patroni_drop_in }}", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'drop-in.conf.j2') }}"}
      - {path: "{{ __patroni_tls }}/postgresql.conf", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'postgresql.conf.j2') }}"}
      - {path: "{{ __patroni_tls }}/pre-promote", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'pre-promote.j2') }}"}
      - {path: "{{ __patroni_config }}", group: postgres, mode: "0640", content: "{{ lookup('ansible.builtin.template', 'config.yml.j2') }}"}
      - {path: /etc/pgha/patroni.json, mode: "0644", content: "{{ __patroni_client | to_nice_json }}\n"}
      - {path: /etc/needrestart/conf.d, state: directory, mode: "0755"}
      - path: /etc/needrestart/conf.d/pgha.conf
        mode: "0644"
        content: |
          # Managed by pgha.cluster. A restart of Patroni on the primary is a failover.
          $nrconf{override_rc}{qr(^patroni)} = 0;
      - path: "{{ __patroni_tls }}/node"
        state: certificate
        owner: postgres
        group: postgres
        mode: "0600"
        certificate:
          common_name: "{{ __patroni_identity }}"
          names: ["IP:{{ __patroni_address }}"]
          ca_certificate: "{{ patroni_tls_ca_certificate }}"
          ca_key: "{{ patroni_tls_ca_key }}"
          renew: "{{ patroni_tls_renew }}"
  register: __patroni_placed

- name: Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: __patroni_drop_in in __patroni_placed.placed and not ansible_check_mode
