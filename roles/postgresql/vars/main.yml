---
# SPDX-License-Identifier: GPL-3.0-or-later
# False in check mode before the first deploy, when PostgreSQL is not installed yet.
__postgresql_deployed: "{{ not ansible_check_mode or __postgresql_packages is subset((host_installed | default('')).split()) }}"

__postgresql_prefix: "{{ (postgresql_prefix or '') | trim | regex_replace('/+', '/') | regex_replace('(?<=.)(/bin)?/?$', '') }}"
__postgresql_has_usual_config: "{{ postgresql_config_directory == '/etc/postgresql/' ~ postgresql_version ~ '/' ~ postgresql_cluster }}"
# Whether pg_ctlcluster, which the packaged unit runs, would find the programs and the configuration.
__postgresql_is_packaged: "{{ __postgresql_has_usual_config and postgresql_bin_directory == '/usr/lib/postgresql/' ~ postgresql_version ~ '/bin' }}"
# remove_cluster.yml leaves the configuration of an own build in the data directory.
__postgresql_gives_back: "{{ __postgresql_has_usual_config and __postgresql_prefix | length > 0 }}"
__postgresql_commands: "/etc/systemd/system/{{ __postgresql_unit }}.d/pgha-commands.conf"

# Packages that can be installed together with those of other roles: all, unless a repository must be added first.
__postgresql_early_packages: "{{ __postgresql_common_packages + ([] if postgresql_packages_from == 'pgdg' else __postgresql_packages) }}"

__postgresql_has_directories: "{{ [postgresql_tablespace_directories, postgresql_wal_directory, postgresql_archive_directory] is any }}"

# The settings for WAL archiving.
__postgresql_archive:
  # The standby archives too: a lost primary takes its unarchived WAL with it, and no restore can cross that gap.
  archive_mode: always
  archive_library: basic_archive
  # An adopted server may have one. From PostgreSQL 16 on, setting both archives nothing, and WAL fills the disk.
  archive_command: ""
  basic_archive.archive_directory: "{{ postgresql_archive_directory }}"

__postgresql_archive_by_command:
  archive_mode: "{{ 'always' if postgresql_archive_directory else 'on' }}"
  archive_library: ""
  archive_command: "{{ postgresql_archive_command }}"
  # What the loss of all nodes can cost.
  archive_timeout: 5min
__postgresql_syncs_slots: >-
  {{ postgresql_failover_slots and postgresql_version | pgha.cluster._has('FAILOVER_SLOTS')
  and postgresql_settings.wal_level | default('') | lower == 'logical' }}
__postgresql_slot_settings:
  sync_replication_slots: true
  hot_standby_feedback: true
# PGOPTIONS for the cluster's own scripts.
__postgresql_session: "{{ postgresql_version | pgha.cluster.session_options }}"

__postgresql_try: /usr/local/sbin/pgha-try

# The local PostgreSQL, as the settings of our programs describe it. See Instance in module_utils/postgres/instance.py.
__postgresql_instance:
  version: "{{ postgresql_version | int }}"
  label: "{{ __postgresql_label }}"
  bin_directory: "{{ postgresql_bin_directory }}"
  data_directory: "{{ postgresql_data_directory }}"
  config_directory: "{{ postgresql_config_directory }}"
  socket_directory: "{{ __postgresql_socket_directory }}"
  port: "{{ postgresql_port | int }}"
  log_file: "{{ __postgresql_log }}"
  pid_file: "{{ __postgresql_pid_file }}"
  unit: "{{ __postgresql_unit }}"
  password_file: "{{ postgresql_password_file }}"
__postgresql_label: "{{ postgresql_version }}-{{ postgresql_cluster }}"
__postgresql_socket_directory: /var/run/postgresql
__postgresql_log: "/var/log/postgresql/postgresql-{{ __postgresql_label }}.log"
__postgresql_pid_file: "{{ __postgresql_socket_directory }}/{{ __postgresql_label }}.pid"
__postgresql_unit: "postgresql@{{ __postgresql_label }}.service"

# The configuration files, except the server certificate and key.
__postgresql_main: "{{ postgresql_config_directory }}/postgresql.conf"
__postgresql_files:
  - {path: "{{ postgresql_data_directory | dirname }}", state: owned, owner: postgres, group: postgres, mode: "0755"}
  - {path: "{{ postgresql_config_directory }}/conf.d", state: directory, owner: postgres, group: postgres, mode: "0755"}
  # Created once, never replaced: the resource agent appends its include lines to it.
  - path: "{{ __postgresql_main }}"
    owner: postgres
    group: postgres
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'postgresql.conf.j2') }}"
    force: false
  - path: "{{ __postgresql_try }}"
    mode: "0755"
    content: "{{ lookup('ansible.builtin.template', 'pgha-try.j2') }}"
  # A running server ignores an invalid file, but fails at its next start. Addresses and names are validated earlier, so only the
  # operator's own entries can be wrong.
  - path: "{{ postgresql_config_directory }}/pg_hba.conf"
    owner: postgres
    group: postgres
    mode: "0640"
    content: "{{ lookup('ansible.builtin.template', 'pg_hba.conf.j2') }}"
    validate: "{{ (__postgresql_try ~ ' hba %s') if postgresql_hba else '' }}"
    # Keep the access rules of an adopted server.
    backup: "{{ postgresql_taken_over }}"
  - path: "{{ postgresql_config_directory }}/start.conf"
    owner: postgres
    group: postgres
    mode: "0644"
    content: "{{ lookup('ansible.builtin.template', 'start.conf.j2') }}"
  # PostgreSQL validates the file before it is installed. An unknown name or value would otherwise fail the next start, which may be
  # months later, during a failover.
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
    content: "{{ postgresql_tls_ca_certificate ~ postgresql_tls_trusted }}"
# Backup jobs and subscriptions may have entries there too. The first matching line wins.
__postgresql_passwords:
  path: "{{ postgresql_password_file | normpath }}"
  owner: postgres
  group: postgres
  mode: "0600"
  block: top
  secret: true
  content: >-
    {{ {postgresql_replication_user: postgresql_replication_password, postgresql_rewind_user: postgresql_rewind_password}
    | pgha.cluster.pgpass }}
__postgresql_credentials:
  - {path: "{{ postgresql_data_directory | normpath }}", state: private, owner: postgres, group: postgres, mode: "0700"}
  - "{{ __postgresql_limits_file }}"
  # The log may contain passwords from failed statements. Also, the resource agent runs as root and chowns a missing log to postgres,
  # which could plant a symbolic link there. A file owned by root prevents that, because the directory is sticky.
  - {path: "{{ __postgresql_log }}", state: touched, group: postgres, mode: "0660"}
  - {path: "{{ __postgresql_passwords.path | dirname }}", state: directory, mode: "0755", force: false}
  - "{{ __postgresql_passwords }}"
  - path: "{{ postgresql_config_directory }}/pgha-server"
    state: certificate
    owner: postgres
    group: postgres
    mode: "0600"
    certificate:
      own: "{{ postgresql_tls_own }}"
      names: "{{ postgresql_tls_names }}"
      ca_certificate: "{{ postgresql_tls_ca_certificate }}"
      ca_key: "{{ postgresql_tls_ca_key }}"
      days: "{{ postgresql_tls_days }}"
      renew_days: "{{ postgresql_tls_renew_days }}"
      renew: "{{ postgresql_tls_renew }}"
    only_if: "{{ __postgresql_deployed }}"
# The user name maps. Without socket users the file may be the operator's, so they are a block in it.
__postgresql_maps: "{{ postgresql_ident | pgha.cluster._user_maps(postgresql_socket_users) }}"
__postgresql_ident_file:
  path: "{{ postgresql_config_directory }}/pg_ident.conf"
  owner: postgres
  group: postgres
  mode: "0640"
__postgresql_ident_content: >-
  {{ {'content': lookup('ansible.builtin.template', 'pg_ident.conf.j2'), 'backup': postgresql_taken_over} if postgresql_socket_users
  else {'content': __postgresql_maps.lines | join(__postgresql_newline), 'block': 'bottom'} }}
__postgresql_newline: "\n"

# By default PostgreSQL reads the file in the data directory, which a clone overwrites. Changing the setting needs a restart, so it is
# set only if there is a map.
__postgresql_ident:
  ident_file: "{{ __postgresql_ident_file.path }}"

__postgresql_limits: "{{ postgresql_limits | pgha.cluster._limit_lines }}"
__postgresql_limits_file:
  path: /etc/security/limits.d/pgha-postgresql.conf
  state: "{{ 'file' if __postgresql_limits.pam else 'absent' }}"
  mode: "0644"
  content: "{{ (['# Managed by pgha.cluster.'] + __postgresql_limits.pam + ['']) | join('\n') if __postgresql_limits.pam else none }}"

# For each unit that starts PostgreSQL. Before a tablespace is mounted, recovery would recreate its files, with holes, under the mount point.
__postgresql_mounts: "{{ [postgresql_data_directory, postgresql_wal_directory] | select | list + postgresql_tablespace_directories }}"

# Collations can differ between releases of the distribution, even with the same PostgreSQL version.
__postgresql_release: "{{ postgresql_version }} of {{ ansible_facts['distribution'] }} {{ ansible_facts['distribution_major_version'] }}"

# The contents of 50-pgha.conf.
__postgresql_wanted: >-
  {{ __postgresql_settings | combine(__postgresql_archive_by_command if postgresql_archive_command
  else __postgresql_archive if postgresql_archive_directory else {},
  __postgresql_slot_settings if __postgresql_syncs_slots else {},
  __postgresql_ident if postgresql_socket_users or __postgresql_maps.lines else {}, postgresql_settings) }}

# Validates a settings file without starting a server. The role's defaults are known to be consistent; custom settings need the full
# check on a temporary cluster. postgres runs as root only if -C is its first option.
__postgresql_try_settings: >-
  {{ __postgresql_try ~ ' settings %s' if postgresql_settings
  else postgresql_bin_directory ~ '/postgres -C port -c config_file=%s -c data_directory=' ~ postgresql_data_directory
  ~ ' -c hba_file=/dev/null -c ident_file=/dev/null' }}

__postgresql_units: [postgresql.service, "{{ __postgresql_unit }}"]

# First in conf.d, so that every other file overrides it.
__postgresql_sizing_file: "{{ postgresql_config_directory }}/conf.d/00-pgha-sizing.conf"

__postgresql_problems: >-
  {{ (postgresql_version if __postgresql_packages is defined else '') | pgha.cluster._layout_problems(postgresql_data_directory,
  postgresql_wal_directory, [postgresql_replication_user, postgresql_rewind_user, postgresql_monitor_user], __postgresql_prefix) }}
