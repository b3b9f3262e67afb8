---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Install and configure PostgreSQL for a cluster manager
    description:
      - Installs and configures PostgreSQL. On a managed node only the cluster manager starts it; it does not start at boot.
      - Other entry points are C(bootstrap) (run initdb), C(empty_pgdata) (a placeholder data directory) and C(users) (create the roles on the primary).
    options:
      postgresql_version:
        type: str
        default: "{{ __postgresql_version | default('') }}"
        description: Major version of PostgreSQL. Empty for the distribution's version.
      postgresql_cluster:
        type: str
        default: main
        description: The cluster name in Debian's postgresql-common tools.
      postgresql_port:
        type: int
        default: 5432
        description: TCP port.
      postgresql_data_directory:
        type: path
        default: "/var/lib/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
        description: >-
          The data directory. A clone is created next to it and then swapped in, so it must not be a mount point and postgres must own
          its parent. The role changes the parent's owner unless other users have files there.
      postgresql_config_directory:
        type: path
        default: "/etc/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
        description: The configuration directory.
      postgresql_prefix:
        type: str
        default: ""
        description: >-
          Where you have installed your own build of PostgreSQL, such as C(/opt/pgsql). No server or client package is then installed.
      postgresql_bin_directory:
        type: path
        default: "{{ __postgresql_prefix or '/usr/lib/postgresql/' ~ postgresql_version }}/bin"
        description: The directory of the PostgreSQL binaries.
      postgresql_password_file:
        type: path
        default: /var/lib/postgresql/.pgpass
        description: The password file that the node uses to connect to other nodes.
      postgresql_managed:
        type: bool
        default: true
        description: Whether only a cluster manager may start PostgreSQL.
      postgresql_taken_over:
        type: bool
        default: false
        description: >-
          Whether PostgreSQL may have been configured before the first deploy. The existing postgresql.conf is kept and overridden by
          this role's settings; the existing pg_hba.conf is backed up.
      postgresql_settings:
        type: dict
        default: {}
        description:
          - Settings that override this role's defaults. Booleans and numbers keep their type.
          - V(max_connections), V(max_worker_processes), V(max_wal_senders), V(max_prepared_transactions) and
            V(max_locks_per_transaction) are lowered by a rolling restart, which then restarts the primary in place.
      postgresql_hba:
        type: raw
        default: []
        description: >-
          Additional pg_hba.conf entries, as a list, one entry or null. They come after the cluster's own entries and before the defaults.
          P(pgha.cluster.hba_entries#filter) validates them.
        options:
          type:
            type: str
            choices: [local, host, hostssl, hostgssenc]
            default: hostssl
            description: The connection type.
          database:
            type: raw
            required: true
            description: Databases, as a list or in pg_hba.conf syntax.
          user:
            type: raw
            required: true
            description: Roles, as a list or in pg_hba.conf syntax.
          address:
            type: raw
            default: ""
            description: A network, address or host name, or a list of them; empty for C(local).
          method:
            type: str
            choices: [scram-sha-256, cert, peer, ldap, radius, gss, pam, reject]
            default: scram-sha-256
            description: The authentication method. C(trust) is not allowed.
          options:
            type: raw
            default: ""
            description: Options of the method, as a string or a mapping.
      postgresql_ident:
        type: raw
        default: []
        version_added: 0.4.0
        description: >-
          User name maps for pg_ident.conf, each with the keys C(map), C(system_user) and C(user). The first one may need a restart.
      postgresql_limits:
        type: raw
        default: {}
        version_added: 0.4.0
        description: >-
          The limits of PostgreSQL's processes from their next start: C(open_files), and C(locked_memory) as a size or V(unlimited).
      postgresql_socket_users:
        type: list
        elements: dict
        default: []
        description: Operating system users that log in as a differently named role over the socket, without a password.
        options:
          role:
            type: str
            required: true
            description: The role. It cannot log in in any other way.
          user:
            type: str
            required: true
            description: The operating system user.
      postgresql_client_networks:
        type: list
        elements: str
        default: []
        description: Networks from which clients may connect.
      postgresql_server_addresses:
        type: list
        elements: str
        default: []
        description: Addresses from which the other nodes replicate and rewind.
      postgresql_replication_user:
        type: str
        default: pgha_replication
        description: The replication role.
      postgresql_rewind_user:
        type: str
        default: pgha_rewind
        description: The role that pg_rewind connects as. It is not a superuser.
      postgresql_monitor_user:
        type: str
        default: pgha_monitor
        description: The role for monitoring, a member of pg_monitor.
      postgresql_replication_password:
        type: str
        default: ""
        no_log: true
        description: The password of the replication role.
      postgresql_rewind_password:
        type: str
        default: ""
        no_log: true
        description: The password of the rewind role.
      postgresql_monitor_password:
        type: str
        default: ""
        no_log: true
        description: The password of the monitoring role.
      postgresql_tls_ca_certificate:
        type: str
        default: ""
        description: The certificate of the cluster's CA (PEM). Required, with its key, to issue the server certificate.
      postgresql_tls_ca_key:
        type: str
        default: ""
        no_log: true
        description: The key of the cluster's CA (PEM). It stays on the controller.
      postgresql_tls_names:
        type: list
        elements: str
        default: []
        description:
          - "Subject alternative names of the server certificate, such as C(DNS:n1) and C(IP:10.0.0.11)."
          - The playbooks add the host's own names to those of the inventory, and give the poolers those of the first node.
      postgresql_tls_days:
        type: int
        default: 3650
        description: The lifetime of the server certificate in days.
      postgresql_tls_renew:
        type: bool
        default: false
        description: Issue a new key and certificate even if they are not due.
      postgresql_tls_own:
        type: dict
        default: {}
        description: C(certificate) and C(key) in PEM format, to install instead of issuing them.
      postgresql_tls_trusted:
        type: str
        default: ""
        description: The certificates of further trusted authorities, in PEM format.
      postgresql_probe_addresses:
        type: list
        elements: str
        default: []
        description: The addresses from which the cluster checks its proxies by a login, and PgBouncer looks up passwords.
      postgresql_pooler_user:
        type: str
        default: ""
        description: A role as which the nodes may connect to each other's database C(postgres), to find the primary for a pooler.
      postgresql_sizing:
        type: dict
        default: {}
        description: >-
          For the entry point C(sizing). C(policy) and C(memory) are as C(pgha_sizing) and C(pgha_memory), C(new) is true before initdb,
          C(storage) names a block device that holds the data, and C(adopted) the node whose existing server the cluster starts from.
          C(hosts) are those to size from, if not all of the play.
      postgresql_tls_renew_days:
        type: int
        default: 1825
        description:
          - A deploy renews a certificate that expires within this many days, or within half its lifetime if that is shorter. All
            certificates expire together and the standbys verify them, so run a deploy within this period.
      postgresql_locale:
        type: str
        default: C.UTF-8
        description: The locale for initdb.
      postgresql_packages_from:
        type: str
        choices: [distribution, pgdg]
        default: distribution
        description:
          - The package source. V(pgdg) adds the PostgreSQL project's repository with the script that the distribution ships, and
            requires C(postgresql_version).
      postgresql_wal_directory:
        type: str
        default: ""
        description:
          - A WAL directory, to which C(pg_wal) links after initdb or a clone. Choose a subdirectory of the disk's mount point. Empty
            leaves the WAL where it is.
      postgresql_archive_command:
        type: str
        default: ""
        description: Archive with this command, which must also serve O(postgresql_archive_directory). The playbooks set it for C(pgha_backup).
      postgresql_move_networks:
        type: list
        elements: str
        default: []
        version_added: 0.4.0
        description: The networks from which the other side of a logical move connects. The playbooks set it.
      postgresql_peer_networks:
        type: list
        elements: str
        default: []
        version_added: 0.3.0
        description: The networks of a standby cluster, from which the replication user may also connect to every database.
      postgresql_replication_queries:
        type: bool
        default: false
        description: Let the replication user also connect over the socket, as Patroni does.
      postgresql_failover_slots:
        type: bool
        default: false
        description: Synchronise logical failover slots to the standbys, if the version is 17 or later and C(wal_level) is C(logical).
      postgresql_archive_directory:
        type: str
        default: ""
        description:
          - The directory to which every node archives WAL, with PostgreSQL's module basic_archive, which never overwrites a file or
            leaves a partial one. Empty for no archive.
          - Two nodes may share one directory. With three nodes, each needs its own.
          - It is created if missing. Use a subdirectory of a share, not its mount point, so that nothing is archived to the local disk
            while the share is unmounted. While archiving fails, WAL accumulates on the node.
      postgresql_tablespace_directories:
        type: list
        elements: path
        default: []
        description: Tablespace directories. They are created on every node, because a standby needs the same paths.
      postgresql_timeouts:
        description: The PostgreSQL timeouts from P(pgha.cluster.timeouts#filter). The playbooks derive them from C(pgha_failure_tolerance_seconds).
        type: dict
      postgresql_files_only:
        type: bool
        default: false
        version_added: 0.3.0
        description: Write only the configuration files, on a node that has its directories, passwords and certificate.
      postgresql_extra_packages:
        type: list
        elements: str
        default: []
        version_added: 0.3.0
        description: Further packages, such as extensions. A major version in a name is replaced by O(postgresql_version).
      postgresql_pgdg_mirror:
        type: str
        default: ""
        version_added: 0.3.0
        description: The URL of a mirror of the PGDG repository, to use in its place.
      postgresql_pgdg_key:
        type: str
        default: /usr/share/postgresql-common/pgdg/apt.postgresql.org.asc
        version_added: 0.3.0
        description: The file on each host with the key that has signed O(postgresql_pgdg_mirror).
