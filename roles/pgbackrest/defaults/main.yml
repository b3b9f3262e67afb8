---
# SPDX-License-Identifier: GPL-3.0-or-later
pgbackrest_cluster: main
pgbackrest_layout: {}
pgbackrest_postgresql: {}
pgbackrest_cipher_pass: ""
pgbackrest_tls_ca_certificate: ""
pgbackrest_tls_ca_key: ""
pgbackrest_tls_renew: false
pgbackrest_latest: false
