---
# SPDX-License-Identifier: GPL-3.0-or-later
# Typical corporate hardening: service accounts have no shell, and users cannot see each other's processes.
- name: Harden the nodes
  hosts: pgha_database
  gather_facts: false
  tasks:
    - name: Create the user postgres before its packages do
      ansible.builtin.user:
        name: postgres
        system: true
        home: /var/lib/postgresql
        create_home: false

    - name: Set its shell to nologin
      ansible.builtin.command:
        argv: [usermod, --shell, /usr/sbin/nologin, postgres]
      changed_when: false

    - name: Hide processes from other users, now and at boot
      ansible.posix.mount:
        path: /proc
        src: proc
        fstype: proc
        opts: defaults,hidepid=2
        state: mounted
