---
# SPDX-License-Identifier: GPL-3.0-or-later
etcd_name: main
etcd_members: {}
etcd_port: 2479
etcd_peer_port: 2480
etcd_replace_member: ""
etcd_tls_ca_certificate: ""
etcd_tls_ca_key: ""
etcd_tls_renew: false
