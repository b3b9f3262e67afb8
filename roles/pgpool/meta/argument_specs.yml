---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Split reads from writes on one port
    version_added: 0.2.0
    description:
      - Runs C(pgha-pgpool.service) in front of the role C(haproxy) on the same host.
    options:
      pgpool_cluster:
        type: str
        default: main
        description: The name of the cluster. A host can be the proxy of only one.
      pgpool_port:
        type: int
        default: 9999
        description: The port for clients.
      pgpool_write_port:
        type: int
        default: 5000
        description: HAProxy's write port.
      pgpool_read_port:
        type: int
        default: 5001
        description: HAProxy's read port.
      pgpool_passwords:
        type: dict
        default: {}
        no_log: true
        description: The password of each role that may log in.
      pgpool_key:
        type: str
        default: ""
        no_log: true
        description: The key that encrypts them.
      pgpool_sources:
        type: list
        elements: str
        default: []
        description: The addresses and networks of the clients.
      pgpool_probe_password:
        type: str
        default: ""
        no_log: true
        description: The password with which the cluster checks the port; letters and digits.
      pgpool_probe_sources:
        type: list
        elements: str
        default: []
        description: The addresses from which it does that.
      pgpool_settings:
        type: dict
        default: {}
        description: Settings for C(pgpool.conf).
      pgpool_tls_trusted:
        type: str
        default: ""
        description: The authorities that may have issued the nodes' certificates, in PEM format. By default the cluster's.
      pgpool_tls_ca_certificate:
        type: str
        default: ""
        description: The authority that issues its certificate, in PEM format.
      pgpool_tls_ca_key:
        type: str
        default: ""
        no_log: true
        description: The key of that authority.
      pgpool_tls_names:
        type: list
        elements: str
        default: []
        description: The subject alternative names of its certificate, such as C(IP:192.0.2.1).
      pgpool_tls_own:
        type: dict
        default: {}
        no_log: true
        description: C(certificate) and C(key) in PEM format, to install instead of issuing them.
      pgpool_tls_renew:
        type: bool
        default: false
        description: Issue a new key and certificate even if they are not due.
      pgpool_hba:
        type: list
        elements: str
        default: []
        version_added: 0.3.0
        description: Lines of C(pool_hba.conf) that precede those for O(pgpool_sources).
