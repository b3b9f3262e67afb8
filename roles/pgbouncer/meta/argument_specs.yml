---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Pool connections to the primary
    version_added: 0.2.0
    description:
      - Runs C(pgha-pgbouncer.service). The entry point C(database) prepares the primary for its C(auth_query).
    options:
      pgbouncer_cluster:
        type: str
        default: main
        description: The name of the cluster. A host can be the proxy of only one.
      pgbouncer_port:
        type: int
        default: 6432
        description: The port for clients.
      pgbouncer_primary:
        type: dict
        default: {}
        description: C(host) and C(port) through which it reaches the primary.
      pgbouncer_databases:
        type: list
        elements: str
        default: []
        description: The names of the databases that it serves.
      pgbouncer_sources:
        type: list
        elements: str
        default: []
        description: The addresses and networks of the clients.
      pgbouncer_in_move:
        type: bool
        default: false
        description: The cluster is a side of a logical move. Disconnects the clients of a database when it is closed or opened.
      pgbouncer_admin_sources:
        type: list
        elements: str
        default: []
        description: The addresses that may use the admin console.
      pgbouncer_user:
        type: str
        default: pgha_proxy
        description: The role that runs C(auth_query), and the administrator of the console.
      pgbouncer_password:
        type: str
        default: ""
        no_log: true
        description: The password of that role; letters and digits.
      pgbouncer_probe_password:
        type: str
        default: ""
        no_log: true
        description: The password with which the cluster checks the port; letters and digits.
      pgbouncer_probe_sources:
        type: list
        elements: str
        default: []
        description: The addresses from which it does that.
      pgbouncer_central_lookup:
        type: bool
        default: true
        description: Run C(auth_query) in the database C(postgres), if the version can.
      pgbouncer_settings:
        type: dict
        default: {}
        description: Settings for C(pgbouncer.ini).
      pgbouncer_postgresql_port:
        type: int
        default: 5432
        description: The port of PostgreSQL on the nodes.
      pgbouncer_postgresql_version:
        type: str
        default: ""
        description: The major version of PostgreSQL; empty if it is unknown.
      pgbouncer_hidden_roles:
        type: list
        elements: str
        default: []
        description: Roles that may not log in, besides superusers and replication roles.
      pgbouncer_tls_trusted:
        type: str
        default: ""
        description: The authorities that may have issued the nodes' certificates, in PEM format. By default the cluster's.
      pgbouncer_tls_ca_certificate:
        type: str
        default: ""
        description: The authority that issues its certificate, in PEM format.
      pgbouncer_tls_ca_key:
        type: str
        default: ""
        no_log: true
        description: The key of that authority.
      pgbouncer_tls_names:
        type: list
        elements: str
        default: []
        description: The subject alternative names of its certificate, such as C(IP:192.0.2.1).
      pgbouncer_tls_own:
        type: dict
        default: {}
        no_log: true
        description: C(certificate) and C(key) in PEM format, to install instead of issuing them.
      pgbouncer_tls_renew:
        type: bool
        default: false
        description: Issue a new key and certificate even if they are not due.
      pgbouncer_hba:
        type: list
        elements: str
        default: []
        version_added: 0.3.0
        description: Lines of its HBA file that precede those for O(pgbouncer_sources).
