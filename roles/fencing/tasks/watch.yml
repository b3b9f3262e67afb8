---
# SPDX-License-Identifier: GPL-3.0-or-later
# A power switch ends a server. A reservation takes only its disk, and the server itself has to do the rest.
- name: Place the disk's watch
  pgha.cluster.place:
    files:
      - path: "{{ __fencing_watch }}"
        mode: "0755"
        content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/daemons/scsi_watchdog.py', rstrip=false) }}"
      - path: /etc/systemd/system/pgha-disk-watch.service
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-disk-watch.service.j2') }}"

- name: Watch the disk, now and at boot
  pgha.cluster.daemon:
    name: pgha-disk-watch.service
    files:
      - "{{ __fencing_watch }}"
      - /etc/systemd/system/pgha-disk-watch.service
