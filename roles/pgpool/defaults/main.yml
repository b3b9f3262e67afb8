---
# SPDX-License-Identifier: GPL-3.0-or-later
pgpool_cluster: main
pgpool_port: 9999
pgpool_write_port: 5000
pgpool_read_port: 5001
pgpool_passwords: {}
pgpool_key: ""
pgpool_sources: []
pgpool_probe_password: ""
pgpool_probe_sources: []
pgpool_settings: {}
pgpool_tls_trusted: ""
pgpool_tls_ca_certificate: ""
pgpool_tls_ca_key: ""
pgpool_tls_names: []
pgpool_tls_own: {}
pgpool_tls_renew: false
pgpool_hba: []
