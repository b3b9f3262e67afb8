---
# SPDX-License-Identifier: GPL-3.0-or-later
# A check run before the first deploy has no PostgreSQL to ask, and shows what it can.
__postgresql_deployed: "{{ not ansible_check_mode or __postgresql_packages is subset((host_installed | default('')).split()) }}"

# What may come together with the packages of other roles: all, where no repository has to be added first.
__postgresql_early_packages: "{{ __postgresql_common_packages if postgresql_packages_from == 'pgdg' else __postgresql_packages }}"

# What the settings of the archive are, beside those of the platform.
__postgresql_archive:
  # The standby, too: a primary that is lost takes along what it had not archived yet, and no restore passes that gap.
  archive_mode: always
  archive_library: basic_archive
  # A server that is taken over may have one. From PostgreSQL 16 on nothing is archived with both, and the log fills the disk.
  archive_command: ""
  basic_archive.archive_directory: "{{ postgresql_archive_directory }}"

# PGOPTIONS of the cluster's own scripts: as postgres, and as a role that is no superuser.
__postgresql_session: "{{ postgresql_version | pgha.cluster.session_options }}"
__postgresql_unprivileged_session: "{{ postgresql_version | pgha.cluster.session_options(superuser=false) }}"

__postgresql_try: /usr/local/sbin/pgha-try

# What stands in the directory of its configuration, beside the settings and the server's own certificate.
__postgresql_main: "{{ postgresql_config_directory }}/postgresql.conf"
__postgresql_log: "/var/log/postgresql/postgresql-{{ postgresql_version }}-{{ postgresql_cluster }}.log"
__postgresql_files:
  - {path: "{{ postgresql_data_directory | dirname }}", state: directory, owner: postgres, group: postgres, mode: "0755"}
  - {path: "{{ postgresql_config_directory }}/conf.d", state: directory, owner: postgres, group: postgres, mode: "0755"}
  # Only placed, never replaced: the resource agent appends its include lines to it.
  - path: "{{ __postgresql_main }}"
    owner: postgres
    group: postgres
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'postgresql.conf.j2') }}"
    force: false
  - path: "{{ __postgresql_try }}"
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-try.j2') }}"
  # A running server goes on with its old entries when it cannot read the new ones. One that starts with them ends at once.
  # Addresses and names are read before that: only an operator's own entries can be wrong.
  - path: "{{ postgresql_config_directory }}/pg_hba.conf"
    owner: postgres
    group: postgres
    mode: "0640"
    content: "{{ lookup('ansible.builtin.template', 'pg_hba.conf.j2') }}"
    validate: "{{ (__postgresql_try ~ ' hba %s') if postgresql_hba else '' }}"
    # Somebody's rules of access, on a server whose PostgreSQL was here before.
    backup: "{{ postgresql_taken_over }}"
  - path: "{{ postgresql_config_directory }}/start.conf"
    owner: postgres
    group: postgres
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'start.conf.j2') }}"
  # PostgreSQL itself reads the file before it takes its place: a name or a value that it does not know would keep it from
  # starting, perhaps months later, on the night when it has to.
  - path: "{{ postgresql_config_directory }}/conf.d/50-pgha.conf"
    owner: postgres
    group: postgres
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'settings.conf.j2') }}"
    validate: "{{ __postgresql_try_settings if __postgresql_deployed else '' }}"
  - path: "{{ postgresql_config_directory }}/pgha-ca.crt"
    owner: postgres
    group: postgres
    mode: "0644"
    content: "{{ postgresql_tls_ca_certificate }}"
# Who may take which role over the socket.
__postgresql_ident_files:
  - path: "{{ postgresql_config_directory }}/pg_ident.conf"
    owner: postgres
    group: postgres
    mode: "0640"
    content: "{{ lookup('ansible.builtin.template', 'pg_ident.conf.j2') }}"
    backup: "{{ postgresql_taken_over }}"

# Without it PostgreSQL reads the file in the data directory, which a clone brings along. It needs a restart, so that a
# server without such users is left as it is.
__postgresql_ident:
  ident_file: "{{ postgresql_config_directory }}/pg_ident.conf"

# Where a module finds this server, and as whom it asks it.
__postgresql_place:
  data_directory: "{{ postgresql_data_directory }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  port: "{{ postgresql_port }}"
  owner: postgres

# Another release of the distribution may sort texts in another order, with the same PostgreSQL.
__postgresql_release: "{{ postgresql_version }} of {{ ansible_facts['distribution'] }} {{ ansible_facts['distribution_major_version'] }}"

# What the file of settings holds.
__postgresql_wanted: >-
  {{ __postgresql_settings | combine(__postgresql_archive if postgresql_archive_directory else {},
  __postgresql_ident if postgresql_socket_users else {}, postgresql_settings) }}

# Reads a file of settings as a starting server does, and starts none. Ours are known to go together; of others PostgreSQL has to say so, and
# that takes a cluster of its own. As root, too, as long as -C comes first.
__postgresql_try_settings: >-
  {{ __postgresql_try ~ ' settings %s' if postgresql_settings
  else postgresql_bin_directory ~ '/postgres -C port -c config_file=%s -c data_directory=' ~ postgresql_data_directory
  ~ ' -c hba_file=/dev/null -c ident_file=/dev/null' }}

__postgresql_units: [postgresql.service, "postgresql@{{ postgresql_version }}-{{ postgresql_cluster }}.service"]

__postgresql_rewind_functions:
  - pg_catalog.pg_ls_dir(text,boolean,boolean)
  - pg_catalog.pg_stat_file(text,boolean)
  - pg_catalog.pg_read_binary_file(text)
  - pg_catalog.pg_read_binary_file(text,bigint,bigint,boolean)

__postgresql_certificate_due: >-
  {{ not __postgresql_certificate.stat.exists or not __postgresql_certified.valid_at.soon
  or __postgresql_certified.subject_alt_name | sort != postgresql_tls_names | sort
  or __postgresql_certified.authority_key_identifier
  != (postgresql_tls_ca_certificate | community.crypto.x509_certificate_info).subject_key_identifier }}
