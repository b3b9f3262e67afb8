---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Install and configure Patroni for an existing data directory
    version_added: 0.2.0
    description:
      - Installs Debian's Patroni. It runs only after the entry point C(admit) has declared the node's data to be the
        cluster's, and until the entry point C(stop) is run with C(patroni_revoke). It never runs C(initdb).
      - The members authenticate to ZooKeeper and to each other's REST API with certificates. The configuration holds no
        password; C(.pgpass) does.
    options:
      patroni_scope:
        type: str
        default: main
        description: The name of the cluster.
      patroni_nodes:
        type: dict
        default: {}
        description: The address of each member's REST API, by inventory name. It must include this host.
      patroni_port:
        type: int
        default: 8009
        description: The port of the REST API.
      patroni_zookeeper:
        type: dict
        default: {}
        description: The address of each ZooKeeper server, by name.
      patroni_zookeeper_port:
        type: int
        default: 2281
        description: Their TLS port.
      patroni_postgresql:
        type: dict
        default: {}
        description: >-
          The instance: C(address) for the standbys, C(port), C(data_directory), C(bin_directory), C(config_directory),
          C(replication_user), C(rewind_user), C(socket_directories), the C(mounts) that it needs, and optionally the
          C(session) options of a superuser's connection, its C(ident_file), the C(home) that has its C(.pgpass), and
          systemd's directives for its C(limits).
      patroni_promotion_slots:
        type: list
        elements: str
        default: []
        description: >-
          Physical replication slots that this member creates just before it is promoted. They must be listed in C(ignore_slots).
          This role does not drop them.
      patroni_bootstrap:
        type: dict
        default: {}
        description: The dynamic configuration of a cluster that ZooKeeper does not know yet.
      patroni_quorum:
        type: bool
        default: false
        version_added: 0.5.0
        description: The playbooks turn on Patroni's quorum mode, once every member has shown that it has that mode.
      patroni_tls_ca_certificate:
        type: str
        default: ""
        description: The certificate of the authority, in PEM format. It must not be empty.
      patroni_tls_ca_key:
        type: str
        default: ""
        description: Its key, which signs the member's certificate on the controller. It must not be empty.
      patroni_tls_renew:
        type: bool
        default: false
        description: Replace the member's key and certificate, even if that is not due.
      patroni_etcd:
        type: dict
        default: {}
        version_added: 0.3.0
        description: The address of each member of etcd, by name. It replaces ZooKeeper.
      patroni_etcd_port:
        type: int
        default: 2479
        version_added: 0.3.0
        description: Their port for clients.
