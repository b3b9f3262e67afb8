---
# SPDX-License-Identifier: GPL-3.0-or-later
# Power fencing stops a node. A reservation only revokes its disk access, so the node has to reboot itself.
- name: Install the SCSI watchdog
  pgha.cluster.node_code:
    programs: "{{ {__fencing_watch: 'daemons.scsi_watchdog'} }}"

- name: Write the unit of the SCSI watchdog
  pgha.cluster.place:
    files:
      - path: /etc/systemd/system/pgha-disk-watch.service
        mode: "0644"
        content: "{{ lookup('ansible.builtin.template', 'pgha-disk-watch.service.j2') }}"

- name: Start and enable the SCSI watchdog
  pgha.cluster.daemon:
    name: pgha-disk-watch.service
    files:
      - /usr/lib/pgha/current
      - "{{ __fencing_watch }}"
      - /etc/systemd/system/pgha-disk-watch.service
