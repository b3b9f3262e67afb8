---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Read the servers of an existing ensemble
  ansible.builtin.command:
    argv: [grep, --no-messages, "^server[.]", "{{ __zookeeper_directory }}/zoo.cfg"]
  register: __zookeeper_existing
  changed_when: false
  check_mode: false
  # 2: there is no file yet.
  failed_when: __zookeeper_existing.rc not in [0, 2]

# Servers with different lists could form two quorums.
- name: Refuse to change the ensemble
  ansible.builtin.assert:
    that:
      - inventory_hostname in zookeeper_servers
      - __zookeeper_existing.stdout_lines in [[], lookup('ansible.builtin.template', 'servers.j2').splitlines()]
    fail_msg: >-
      zookeeper_servers must include {{ inventory_hostname }}, and match the ensemble that it belongs to:
      {{ __zookeeper_existing.stdout_lines | join(' ') }}. A host can serve only one ensemble.
    quiet: true
