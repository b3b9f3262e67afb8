---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on every node. One that lacks the locale of a database cannot open it.
- name: Install the sources of the locales
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: [locales]

- name: Generate the locales of the databases
  pgha.cluster._node:
    call: postgres.contents.application.generate_locales
    with:
      databases: "{{ __application_databases }}"
