---
# SPDX-License-Identifier: GPL-3.0-or-later
patroni_scope: main
patroni_nodes: {}
patroni_port: 8009
patroni_zookeeper: {}
patroni_zookeeper_port: 2281
patroni_postgresql: {}
patroni_promotion_slots: []
patroni_bootstrap: {}
patroni_quorum: false
patroni_tls_ca_certificate: ""
patroni_tls_ca_key: ""
patroni_tls_renew: false
patroni_etcd: {}
patroni_etcd_port: 2479
