---
# SPDX-License-Identifier: GPL-3.0-or-later
zookeeper_servers: {}
zookeeper_port: 2281
zookeeper_ensemble_ports: [2888, 3888]
zookeeper_heap: 256m
zookeeper_tls_ca_certificate: ""
zookeeper_tls_ca_key: ""
zookeeper_tls_renew: false
