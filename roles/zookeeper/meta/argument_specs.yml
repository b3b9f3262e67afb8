---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Run one server of a ZooKeeper ensemble
    version_added: 0.2.0
    description:
      - Runs Debian's ZooKeeper as C(pgha-zookeeper.service). Clients and the other servers connect over TLS, and need a
        certificate of the given authority. There is no plain-text port and no admin server.
      - In an existing ensemble, only the address of one server at a time can change. A new machine can replace one under its name and address.
    options:
      zookeeper_servers:
        type: dict
        default: {}
        description: The address of each server, by inventory name. It must include this host.
      zookeeper_port:
        type: int
        default: 2281
        description: The port for clients.
      zookeeper_ensemble_ports:
        type: list
        elements: int
        default: [2888, 3888]
        description: The ports for replication and for the leader election.
      zookeeper_heap:
        type: str
        default: 256m
        description: The largest Java heap.
      zookeeper_tls_ca_certificate:
        type: str
        default: ""
        description: The certificate of the authority, in PEM format. It must not be empty.
      zookeeper_tls_ca_key:
        type: str
        default: ""
        description: Its key, which signs the server's certificate on the controller. It must not be empty.
      zookeeper_tls_renew:
        type: bool
        default: false
        description: Replace the server's key and certificate, even if that is not due.
