---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: platform.yml

- name: Check that the PostgreSQL version is known
  ansible.builtin.assert:
    that:
      - __postgresql_packages is defined
      - postgresql_version | string | length > 0
    fail_msg: "Set postgresql_version: this platform has no default. Supported: Debian 12 (15) and Debian 13 (17)."
    quiet: true

# Paths are compared as strings, so there must be only one spelling.
- name: Validate the data directory
  ansible.builtin.assert:
    that: postgresql_data_directory is match('(/[^/]+)+$')
    fail_msg: "postgresql_data_directory must be an absolute path without doubled or trailing slashes, not {{ postgresql_data_directory }}."
    quiet: true

- name: Validate the WAL directory
  ansible.builtin.assert:
    that:
      - postgresql_wal_directory is match('/+[^/]')
      - not (postgresql_wal_directory | normpath ~ '/').startswith(postgresql_data_directory ~ '/')
      - not postgresql_data_directory.startswith(postgresql_wal_directory | normpath ~ '/')
    fail_msg: "postgresql_wal_directory must be an absolute path, neither in nor above postgresql_data_directory, not {{ postgresql_wal_directory }}."
    quiet: true
  when: postgresql_wal_directory | default('', true) | length > 0

# They are written to pg_hba.conf without quotes.
- name: Validate the role names
  ansible.builtin.assert:
    that: __postgresql_users | join(' ') is match('([a-z_][a-z0-9_]* ){2}[a-z_][a-z0-9_]*$')
    fail_msg: "The cluster's role names may contain only lower-case letters, digits and underscores: {{ __postgresql_users | join(', ') }}."
    quiet: true
  vars:
    __postgresql_users: ["{{ postgresql_replication_user }}", "{{ postgresql_rewind_user }}", "{{ postgresql_monitor_user }}"]
