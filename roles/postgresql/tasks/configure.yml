---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the directories
  ansible.builtin.include_tasks:
    file: directories.yml
    apply:
      tags: [postgresql_configure]
  when: not postgresql_files_only and __postgresql_has_directories

- name: Copy an adopted configuration out of the data directory
  pgha.cluster._node:
    call: postgres.provision.copy_configuration
    with: {instance: "{{ __postgresql_instance }}"}
  when: postgresql_taken_over and not postgresql_files_only and __postgresql_inspected.moves_configuration | default(true)

- name: Write the configuration files, the passwords and the certificate
  pgha.cluster.place:
    files: >-
      {{ __postgresql_files + [__postgresql_ident_file | combine(__postgresql_ident_content)]
      + ([] if postgresql_files_only else __postgresql_credentials) }}
  register: __postgresql_placed
  notify: Reload PostgreSQL

# A pre-existing postgresql.conf may override conf.d further down, or not include it at all. A file from an interrupted deploy is
# skipped: there the operator's files in conf.d must override ours, as on every other node.
- name: Include the cluster's settings at the end of a pre-existing postgresql.conf
  ansible.builtin.replace:
    path: "{{ __postgresql_main }}"
    regexp: '\A(?![\s\S]*pgha\.cluster)([\s\S]*?)\n?\Z'
    replace: "\\1\ninclude 'conf.d/50-pgha.conf' # placed by pgha.cluster, to count over all above\n"
  when: postgresql_taken_over and __postgresql_main not in __postgresql_placed.placed
