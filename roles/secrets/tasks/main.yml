---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Preflight
  ansible.builtin.import_tasks: preflight.yml
  tags: [secrets_preflight]

- name: Generate
  ansible.builtin.include_tasks: values.yml
  when: secrets_file is not file
  tags: [secrets_configure]

- name: Write a missing secrets file, and keep plain copies out of git
  pgha.cluster._identity:
    state: stored
    path: "{{ secrets_file }}"
  tags: [secrets_configure]

- name: Read
  ansible.builtin.import_tasks: read.yml
  tags: [secrets_configure]
