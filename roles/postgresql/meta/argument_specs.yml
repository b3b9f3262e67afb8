---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL that only the cluster starts
    description:
      - Installs and configures PostgreSQL. On a managed server nothing starts it but the cluster manager, not even a reboot.
      - Other entry points are C(bootstrap) (first data), C(bare) (a data directory to be filled later) and C(users) (roles, on a primary).
    options:
      postgresql_version:
        type: str
        default: "{{ __postgresql_version | default('') }}"
        description: Major version of PostgreSQL. Empty for the one of the distribution.
      postgresql_cluster:
        type: str
        default: main
        description: Name of the cluster as Debian's tools know it.
      postgresql_port:
        type: int
        default: 5432
        description: TCP port.
      postgresql_data_directory:
        type: path
        default: "/var/lib/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
        description: >-
          The data directory. A copy is made beside it and takes its place by an exchange: the directory above has to belong to
          postgres, and is given to it where nobody else has files there, and the data directory is no mount point itself.
      postgresql_config_directory:
        type: path
        default: "/etc/postgresql/{{ postgresql_version }}/{{ postgresql_cluster }}"
        description: Where the configuration stands.
      postgresql_bin_directory:
        type: path
        default: "/usr/lib/postgresql/{{ postgresql_version }}/bin"
        description: Where PostgreSQL's own programs stand.
      postgresql_password_file:
        type: path
        default: /var/lib/postgresql/.pgpass
        description: The file from which the server takes the passwords that it connects with.
      postgresql_managed:
        type: bool
        default: true
        description: A cluster manager starts PostgreSQL, and nobody else does.
      postgresql_taken_over:
        type: bool
        default: false
        description: >-
          PostgreSQL may have been here before, with files of its own. Its postgresql.conf stays and the settings of this role
          count over it; of its pg_hba.conf a copy is kept.
      postgresql_settings:
        type: dict
        default: {}
        description:
          - Settings over the defaults of this role. Booleans and numbers keep their type.
          - V(max_connections), V(max_worker_processes), V(max_wal_senders), V(max_prepared_transactions) and
            V(max_locks_per_transaction) can be raised only. PostgreSQL starts no standby with less than its log was written
            with, so that the deploy playbook refuses a lower value.
      postgresql_hba:
        type: raw
        default: []
        description: >-
          A list of further entries of pg_hba.conf, one entry, or null. They come after the cluster's own logins and before the defaults.
          P(pgha.cluster.hba_entries#filter) validates them.
        options:
          type:
            type: str
            choices: [local, host, hostssl, hostgssenc]
            default: hostssl
            description: The kind of connection.
          database:
            type: raw
            required: true
            description: Databases, as a list or as pg_hba.conf names them.
          user:
            type: raw
            required: true
            description: Roles, as a list or as pg_hba.conf names them.
          address:
            type: raw
            default: ""
            description: A network, address or host name, or a list of them; empty for C(local).
          method:
            type: str
            choices: [scram-sha-256, cert, peer, ldap, radius, gss, pam, reject]
            default: scram-sha-256
            description: How the client proves who it is. C(trust) is no proof.
          options:
            type: raw
            default: ""
            description: Options of the method, as a string or a mapping.
      postgresql_socket_users:
        type: list
        elements: dict
        default: []
        description: Users of the operating system who take a role of another name over the socket, without a password.
        options:
          role:
            type: str
            required: true
            description: The role. It is admitted in no other way.
          user:
            type: str
            required: true
            description: The operating system's user.
      postgresql_client_networks:
        type: list
        elements: str
        default: []
        description: Networks from which clients may connect.
      postgresql_server_addresses:
        type: list
        elements: str
        default: []
        description: Addresses from which the other servers replicate and rewind.
      postgresql_replication_user:
        type: str
        default: pgha_replication
        description: The role that replicates.
      postgresql_rewind_user:
        type: str
        default: pgha_rewind
        description: The role that pg_rewind connects as. It is no superuser.
      postgresql_monitor_user:
        type: str
        default: pgha_monitor
        description: The role for monitoring, a member of pg_monitor.
      postgresql_replication_password:
        type: str
        default: ""
        no_log: true
        description: Its password.
      postgresql_rewind_password:
        type: str
        default: ""
        no_log: true
        description: Its password.
      postgresql_monitor_password:
        type: str
        default: ""
        no_log: true
        description: Its password.
      postgresql_tls_ca_certificate:
        type: str
        default: ""
        description: Certificate of the cluster's authority (PEM). Needed with its key to give the server a certificate.
      postgresql_tls_ca_key:
        type: str
        default: ""
        no_log: true
        description: Key of the cluster's authority (PEM). It stays on the controller.
      postgresql_tls_names:
        type: list
        elements: str
        default: []
        description: "Alternative names of the server's certificate, such as C(DNS:n1) and C(IP:10.0.0.11)."
      postgresql_tls_days:
        type: int
        default: 3650
        description: Days that the server's certificate is valid.
      postgresql_tls_renew_days:
        type: int
        default: 1825
        description:
          - A deploy makes a certificate anew when it ends within this many days, or within half of its own. They all end together, and the standbys check
            them, so that some deploy in these years has to renew them.
      postgresql_locale:
        type: str
        default: C.UTF-8
        description: Locale of the first data.
      postgresql_packages_from:
        type: str
        choices: [distribution, pgdg]
        default: distribution
        description:
          - Where the packages come from. V(pgdg) sets up the repository of the PostgreSQL project with the script that the
            distribution ships for that, and needs C(postgresql_version).
      postgresql_wal_directory:
        type: str
        default: ""
        description:
          - A directory for the WAL, to which C(pg_wal) links in new data and in a clone. Choose one below the mount point of
            its disk. Empty keeps the WAL where it is.
      postgresql_archive_directory:
        type: str
        default: ""
        description:
          - Where each server copies every finished WAL file to, by PostgreSQL's own module basic_archive, which replaces no
            file and leaves none half written. Empty for no archive.
          - Two servers may name the same directory of a share. Of three, each needs its own.
          - It is made where nothing is. Name a directory inside of a share and not its mount point, so that nothing is archived
            beside a share that is away. While it cannot be written, WAL stays on the server.
      postgresql_tablespace_directories:
        type: list
        elements: path
        default: []
        description: Directories for tablespaces, made on every server, because a standby needs each at the same place.
      postgresql_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives for PostgreSQL. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict
