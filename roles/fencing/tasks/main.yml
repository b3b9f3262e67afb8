---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [fencing_preflight, fencing_install, fencing_configure]

- name: Install
  ansible.builtin.import_tasks: install.yml
  tags: [fencing_install]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  tags: [fencing_configure]

- name: Set up the SCSI watchdog
  ansible.builtin.import_tasks: scsi_watchdog.yml
  when: __fencing_reservation | length > 0
  tags: [fencing_configure]
