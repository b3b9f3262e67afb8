---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Run one member of an etcd cluster
    version_added: 0.3.0
    description:
      - Runs Debian's etcd as C(pgha-etcd-<name>.service). Clients and the other members connect over TLS, and need a
        certificate of the given authority. The history is compacted every hour.
      - Run it on all members in one play. It restarts, adds and removes them one at a time, and replaces a member that has lost its
        data or has a new name or address. If too few members have data for a quorum, it forms a new, empty cluster.
    options:
      etcd_name: &name
        type: str
        default: main
        description: The name of the cluster. A host can be a member of several, on different ports.
      etcd_members:
        type: dict
        default: {}
        description: The addresses of an odd number of members, by inventory name. It must include this host.
      etcd_port:
        type: int
        default: 2479
        description: The port for clients.
      etcd_peer_port:
        type: int
        default: 2480
        description: The port for the other members.
      etcd_tls_ca_certificate:
        type: str
        default: ""
        description: The certificate of the authority, in PEM format. It must not be empty.
      etcd_tls_ca_key:
        type: str
        default: ""
        description: Its key, which signs the member's certificate on the controller. It must not be empty.
      etcd_replace_member:
        type: str
        default: ""
        version_added: 0.4.0
        description: A host whose data is damaged. It is moved aside, and the host joins as a new member. Set it for one run only.
      etcd_tls_renew:
        type: bool
        default: false
        description: Replace the member's key and certificate, even if that is not due.
  remove:
    short_description: Stop this host's member, and delete its files and data
    description: It does not change the member list of the others. The package stays installed.
    version_added: 0.3.0
    options:
      etcd_name: *name
