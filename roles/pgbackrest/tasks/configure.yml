---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install pgha-backup, configure pgBackRest, and run its TLS server
  pgha.cluster.place:
    programs: {/usr/local/sbin/pgha-backup: node.backup_cli, /usr/local/sbin/pgha-archive-push: backup.push}
    files:
      # Only if they are missing: the owner of a mounted share is left alone.
      - path: "{{ pgbackrest_layout.directory | normpath | dirname }}"
        state: directory
        mode: "0755"
        force: false
        only_if: "{{ pgbackrest_layout.directory | length > 0 }}"
      - path: "{{ pgbackrest_layout.directory | normpath }}"
        state: directory
        owner: postgres
        group: postgres
        mode: "0750"
        force: false
        only_if: "{{ pgbackrest_layout.directory | length > 0 }}"
      - {path: "{{ __pgbackrest_state | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __pgbackrest_state }}", state: directory, owner: postgres, group: postgres, mode: "0755"}
      - {path: "{{ __pgbackrest_state }}/lock", state: directory, owner: postgres, group: postgres, mode: "0770"}
      - {path: "{{ __pgbackrest_config | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __pgbackrest_config }}"
        group: postgres
        mode: "0640"
        content: "{{ lookup('ansible.builtin.template', 'pgbackrest.conf.j2') }}"
        secret: true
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
      - path: /usr/local/sbin/pgha-pgbackrest-archive
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-pgbackrest-archive.j2') if pgbackrest_postgresql else '' }}"
        only_if: "{{ pgbackrest_postgresql | length > 0 and pgbackrest_layout.archives | default(true) }}"
      - path: "{{ __pgbackrest_files }}"
        state: certificate
        owner: postgres
        group: postgres
        mode: "0600"
        certificate:
          names: "{{ pgbackrest_layout.names }}"
          ca_certificate: "{{ pgbackrest_tls_ca_certificate }}"
          ca_key: "{{ pgbackrest_tls_ca_key }}"
          renew: "{{ pgbackrest_tls_renew }}"
    services:
      # A restart would end the connections of a running backup, so only an update causes one.
      - name: "{{ __pgbackrest_unit }}-server.service"
        files: ["{{ __pgbackrest_files }}-server.conf", "{{ __pgbackrest_files }}.crt", "{{ __pgbackrest_files }}-ca.crt"]
        on_change: reloaded
      - {name: "{{ __pgbackrest_unit }}-server.service", files: [/usr/bin/pgbackrest], only_if: "{{ pgbackrest_latest }}"}
