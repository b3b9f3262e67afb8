---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the command pgha-backup
  pgha.cluster.node_code:
    programs: {/usr/local/sbin/pgha-backup: node.backup_cli}

# Only if it is missing: the owner of a mounted share is left alone.
- name: Create the repository's directory
  ansible.builtin.command:
    argv: [install, --directory, --owner=postgres, --group=postgres, --mode=0750, "{{ pgbackrest_layout.directory }}"]
    creates: "{{ pgbackrest_layout.directory }}"
  when: pgbackrest_layout.directory | length > 0

- name: Write the configuration of pgBackRest
  pgha.cluster.place:
    files:
      - {path: "{{ __pgbackrest_state | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __pgbackrest_state }}", state: directory, owner: postgres, group: postgres, mode: "0755"}
      - {path: "{{ __pgbackrest_state }}/lock", state: directory, owner: postgres, group: postgres, mode: "0770"}
      - {path: "{{ __pgbackrest_config | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __pgbackrest_config }}"
        group: postgres
        mode: "0640"
        content: "{{ lookup('ansible.builtin.template', 'pgbackrest.conf.j2') }}"
  diff: false

- name: Write the configuration of its server and of pgha-backup
  pgha.cluster.place:
    files: "{{ __pgbackrest_everywhere + (__pgbackrest_on_nodes if pgbackrest_postgresql else []) }}"
  vars:
    __pgbackrest_everywhere:
      - {path: "{{ __pgbackrest_files | dirname }}", state: directory, mode: "0755"}
      - {path: /usr/local/sbin/pgbackrest, mode: "0755", force: false, content: "{{ lookup('ansible.builtin.file', 'pgbackrest', rstrip=false) }}"}
      - {path: "{{ __pgbackrest_files }}-ca.crt", mode: "0644", content: "{{ pgbackrest_tls_ca_certificate }}"}
      - {path: "{{ __pgbackrest_files }}.json", mode: "0644", content: "{{ __pgbackrest_settings | to_nice_json }}\n"}
      - path: "{{ __pgbackrest_files }}-server.conf"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'server.conf.j2') }}"
      - path: "/etc/systemd/system/{{ __pgbackrest_unit }}-server.service"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'server.service.j2') }}"
    __pgbackrest_on_nodes:
      - path: /usr/local/sbin/pgha-pgbackrest-archive
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-pgbackrest-archive.j2') if pgbackrest_postgresql else '' }}"

- name: Set up the certificate
  ansible.builtin.import_tasks: ../../common/tasks/certificate.yml
  vars:
    __common_tls:
      path: "{{ __pgbackrest_files }}"
      owner: postgres
      own: {}
      names: "{{ pgbackrest_layout.names }}"
      ca_certificate: "{{ pgbackrest_tls_ca_certificate }}"
      ca_key: "{{ pgbackrest_tls_ca_key }}"
      days: 3650
      renew_days: 1825
      renew: "{{ pgbackrest_tls_renew }}"
      notify: []

# A restart would end the connections of a running backup.
- name: Run the TLS server, now and at boot
  pgha.cluster.daemon:
    name: "{{ __pgbackrest_unit }}-server.service"
    files: ["{{ __pgbackrest_files }}-server.conf", "{{ __pgbackrest_files }}.crt", "{{ __pgbackrest_files }}-ca.crt"]
    on_change: reloaded

- name: Restart the TLS server after an update
  pgha.cluster.daemon:
    name: "{{ __pgbackrest_unit }}-server.service"
    files: [/usr/bin/pgbackrest]
  when: pgbackrest_latest
