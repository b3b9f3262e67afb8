---
# SPDX-License-Identifier: GPL-3.0-or-later
pgbouncer_cluster: main
pgbouncer_port: 6432
pgbouncer_primary: {}
pgbouncer_databases: []
pgbouncer_sources: []
pgbouncer_admin_sources: []
pgbouncer_user: pgha_proxy
pgbouncer_password: ""
pgbouncer_probe_password: ""
pgbouncer_probe_sources: []
pgbouncer_central_lookup: true
pgbouncer_settings: {}
pgbouncer_in_move: false
pgbouncer_postgresql_port: 5432
pgbouncer_postgresql_version: ""
pgbouncer_hidden_roles: []
pgbouncer_tls_trusted: ""
pgbouncer_tls_ca_certificate: ""
pgbouncer_tls_ca_key: ""
pgbouncer_tls_names: []
pgbouncer_tls_own: {}
pgbouncer_tls_renew: false
pgbouncer_hba: []
