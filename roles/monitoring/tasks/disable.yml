---
# SPDX-License-Identifier: GPL-3.0-or-later
# An exporter without this role's drop-in belongs to the operator, and is left alone.
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Find the exporters that this role has set up
  ansible.builtin.find:
    paths: /etc/systemd/system
    patterns: pgha.conf
    recurse: true
    depth: 2
  register: __monitoring_found

- name: Stop them
  vars:
    __monitoring_ours: >-
      {{ __monitoring_found.files | map(attribute='path') | map('dirname') | map('basename') | map('splitext') | map('first')
      | select('in', __monitoring_exporters | map(attribute='unit')) }}
  when: __monitoring_ours | length > 0
  block:
    - name: Stop and disable the exporters
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: stopped
        enabled: false
      loop: "{{ __monitoring_ours }}"

    - name: Remove their drop-ins, password and privileges
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: >-
        {{ [__monitoring_password_file, __monitoring_sudoers, __monitoring_wrappers]
        + __monitoring_ours | map('regex_replace', '^(.+)$', '/etc/systemd/system/\1.d/pgha.conf') }}
