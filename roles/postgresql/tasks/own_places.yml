---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the programs
  ansible.builtin.import_tasks: inspect.yml

- name: Let psql and the other clients in /usr/bin run the own build
  pgha.cluster._node:
    call: postgres.own_build.link_clients
    with: {instance: "{{ __postgresql_instance }}"}
  when: __postgresql_prefix | length > 0

- name: Let the unit start PostgreSQL with pg_ctl
  pgha.cluster.place:
    files:
      - {path: "{{ __postgresql_commands | dirname }}", state: directory, mode: "0755"}
      - {path: "{{ __postgresql_commands }}", mode: "0644", content: "{{ lookup('ansible.builtin.template', 'commands.conf.j2') }}"}
    services:
      - {name: "{{ __postgresql_unit }}", start: false, only_if: "{{ postgresql_managed and __postgresql_deployed }}"}
