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
  pgha.cluster._check:
    call: patroni.settings.check_ensemble
    with:
      host: "{{ inventory_hostname }}"
      wanted: "{{ dict(__zookeeper_names | zip(lookup('ansible.builtin.template', 'servers.j2').splitlines())) }}"
      found: >-
        {{ dict(__zookeeper_hosts | zip(__zookeeper_hosts | map('extract', hostvars, '__zookeeper_existing')
        | map(attribute='stdout_lines', default=[]))) }}
  vars:
    __zookeeper_hosts: "{{ __zookeeper_names | select('in', ansible_play_hosts) | list }}"
