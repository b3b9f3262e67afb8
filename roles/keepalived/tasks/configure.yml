---
# SPDX-License-Identifier: GPL-3.0-or-later
# keepalived validates the file before it is installed. The drop-in makes systemd restart keepalived whenever it exits.
- name: Write the keepalived configuration
  pgha.cluster.place:
    files:
      - {path: "{{ __keepalived_file | dirname }}", state: directory, mode: "0755"}
      - path: "{{ __keepalived_file }}"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'keepalived.conf.j2') }}"
        validate: /usr/sbin/keepalived --config-test --config-id={{ __keepalived_checking }} --use-file=%s
      - {path: "/etc/systemd/system/{{ __keepalived_unit }}.d", state: directory, mode: "0755"}
      - path: "/etc/systemd/system/{{ __keepalived_unit }}.d/pgha.conf"
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'service.conf.j2') }}"
