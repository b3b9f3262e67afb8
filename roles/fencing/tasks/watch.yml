---
# SPDX-License-Identifier: GPL-3.0-or-later
# A power switch ends a server. A reservation takes only its disk, and the server itself has to do the rest.
- name: Install the SCSI watchdog
  pgha.cluster.node_code:
    programs: "{{ {__fencing_watch: 'daemons.scsi_watchdog'} }}"

- name: Write the unit of the SCSI watchdog
  pgha.cluster.place:
    files:
      - path: /etc/systemd/system/pgha-disk-watch.service
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-disk-watch.service.j2') }}"

- name: Watch the disk, now and at boot
  pgha.cluster.daemon:
    name: pgha-disk-watch.service
    files:
      - /usr/lib/pgha/current
      - "{{ __fencing_watch }}"
      - /etc/systemd/system/pgha-disk-watch.service
