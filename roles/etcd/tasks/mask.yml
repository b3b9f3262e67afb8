---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check for an installed etcd
  pgha.cluster._node:
    call: common.deploy.host_state.find
    with: {directory: /usr/bin, pattern: etcd}
  register: __etcd_program

# The package would start an etcd without authentication at the next boot. One that was here before is left alone.
- name: Mask the service of the package
  ansible.builtin.file:
    path: /etc/systemd/system/etcd.service
    src: /dev/null
    state: link
  when: __etcd_program.paths | length == 0
