---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check for an installed etcd
  ansible.builtin.stat:
    path: /usr/bin/etcd
    get_checksum: false
  register: __etcd_program

# The package would start an etcd without authentication at the next boot. One that was here before is left alone.
- name: Mask the service of the package
  ansible.builtin.file:
    path: /etc/systemd/system/etcd.service
    src: /dev/null
    state: link
  when: not __etcd_program.stat.exists
