---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Know the platform
  ansible.builtin.import_tasks: platform.yml

- name: Refuse what cannot be installed
  ansible.builtin.assert:
    that:
      - __postgresql_packages is defined
      - postgresql_version | length > 0
    fail_msg: "Set postgresql_version: this platform has no default. Supported: Debian 12 (15) and Debian 13 (17)."
    quiet: true

# Two ways to write one directory are two directories, where they are compared.
- name: Refuse a data directory with a slash too many
  ansible.builtin.assert:
    that: postgresql_data_directory is match('(/[^/]+)+$')
    fail_msg: "postgresql_data_directory has to be an absolute path without a slash at its end, not {{ postgresql_data_directory }}."
    quiet: true

- name: Refuse a WAL directory that is not one of its own
  ansible.builtin.assert:
    that:
      - postgresql_wal_directory is match('/+[^/]')
      - not (postgresql_wal_directory | normpath ~ '/').startswith(postgresql_data_directory ~ '/')
      - not postgresql_data_directory.startswith(postgresql_wal_directory | normpath ~ '/')
    fail_msg: "postgresql_wal_directory must be an absolute path, neither in nor above postgresql_data_directory, not {{ postgresql_wal_directory }}."
    quiet: true
  when: postgresql_wal_directory | default('', true) | length > 0

# They stand in pg_hba.conf, which would not be one any more.
- name: Refuse a role whose name would have to be quoted
  ansible.builtin.assert:
    that: __postgresql_users | join(' ') is match('([a-z_][a-z0-9_]* ){2}[a-z_][a-z0-9_]*$')
    fail_msg: "Small letters, digits and underscores make a role of the cluster, not {{ __postgresql_users | join(', ') }}."
    quiet: true
  vars:
    __postgresql_users: ["{{ postgresql_replication_user }}", "{{ postgresql_rewind_user }}", "{{ postgresql_monitor_user }}"]
