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

- name: Refuse to change the ensemble
  ansible.builtin.assert:
    that:
      - inventory_hostname in zookeeper_servers
      - __zookeeper_wanted | pgha.cluster._may_configure_ensemble(__zookeeper_found)
    fail_msg: >-
      zookeeper_servers must include {{ inventory_hostname }}, and match the ensemble that it belongs to:
      {{ __zookeeper_existing.stdout_lines | join(' ') }}. Only one server at a time can get a new address.
      A host can serve only one ensemble.
    quiet: true
  vars:
    __zookeeper_wanted: "{{ dict(__zookeeper_names | zip(lookup('ansible.builtin.template', 'servers.j2').splitlines())) }}"
    __zookeeper_hosts: "{{ __zookeeper_names | select('in', ansible_play_hosts) | list }}"
    __zookeeper_found: >-
      {{ dict(__zookeeper_hosts | zip(__zookeeper_hosts | map('extract', hostvars, '__zookeeper_existing')
      | map(attribute='stdout_lines', default=[]))) }}
