---
# SPDX-License-Identifier: GPL-3.0-or-later
# Power fencing stops a node. A reservation only revokes its disk access, so the node has to reboot itself.
- name: Install and run the SCSI watchdog
  pgha.cluster.place:
    programs: "{{ {__fencing_watch: 'daemons.scsi_watchdog'} }}"
    files:
      - path: /etc/systemd/system/pgha-disk-watch.service
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-disk-watch.service.j2') }}"
    services:
      - name: pgha-disk-watch.service
        files: [/usr/lib/pgha/current, "{{ __fencing_watch }}", /etc/systemd/system/pgha-disk-watch.service]
