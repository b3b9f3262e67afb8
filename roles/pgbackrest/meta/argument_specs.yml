---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Backups and WAL archiving with pgBackRest
    version_added: 0.2.0
    description:
      - Installs and configures one host. Once the stanza exists, C(tasks_from=timers) starts the timers.
      - C(tasks_from=disable) stops the services and removes the configuration, but not the backups.
    options:
      pgbackrest_cluster:
        type: str
        default: main
        description: The name of the cluster and of its stanza.
      pgbackrest_layout:
        type: dict
        default: {}
        description: The result of the filter C(pgha.cluster.backup_layout) for this host.
      pgbackrest_postgresql:
        type: dict
        default: {}
        description: On a database node, the paths of PostgreSQL for C(pgha-backup), and its C(archive_directory).
      pgbackrest_cipher_pass:
        type: str
        default: ""
        description: The passphrase of an encrypted repository.
      pgbackrest_tls_ca_certificate:
        type: str
        default: ""
        description: The certificate of the authority that signs the certificates of all hosts.
      pgbackrest_tls_ca_key:
        type: str
        default: ""
        description: Its private key, which stays on the controller.
      pgbackrest_tls_renew:
        type: bool
        default: false
        description: Replace the host's key and certificate even if that is not due.
      pgbackrest_latest:
        type: bool
        default: false
        version_added: 0.3.0
        description: Update pgBackRest. It needs the same version on every host, and PGDG offers a host that is added later only a newer one.
