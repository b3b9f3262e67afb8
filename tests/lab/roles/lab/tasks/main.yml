---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  when: lab_state == 'present'
  tags: [lab_preflight]

- name: Install
  ansible.builtin.import_tasks: install.yml
  when: lab_state == 'present'
  tags: [lab_install]

- name: Drop servers
  ansible.builtin.import_tasks: drop.yml
  when: lab_state == 'present' and lab_drop | length > 0
  tags: [lab_configure]

- name: Configure
  ansible.builtin.import_tasks: configure.yml
  when: lab_state == 'present'
  tags: [lab_configure]

- name: Start
  ansible.builtin.import_tasks: service.yml
  when: lab_state == 'present'
  tags: [lab_service]

- name: Remove
  ansible.builtin.import_tasks: absent.yml
  when: lab_state == 'absent'
  tags: [lab_service]
