---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Cluster membership and quorum with corosync
    description:
      - Installs corosync, places its key and configuration, joins the vote host, and puts a changed configuration in
        force by reload where corosync can and by restarting one server after another where it cannot.
    options:
      corosync_cluster_name:
        description: Name of the cluster.
        type: str
        required: true
      corosync_nodes:
        description: The servers of the cluster, the same list on each of them.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: Name of the server, also for pacemaker.
            type: str
            required: true
          id:
            description: Number of the server; never give it to another one.
            type: int
            required: true
          addresses:
            description: Its address on each link, one to eight, in the same order for all servers.
            type: list
            elements: str
            required: true
      corosync_key:
        description: The cluster's key, text of 128 to 4096 characters.
        type: str
        required: true
        no_log: true
      corosync_token_ms:
        description: Milliseconds without a sign of a server after which it counts as lost. By default derived from the failure tolerance.
        type: int
      corosync_consensus_ms:
        description: Milliseconds to agree on the new membership; 0 chooses by the number of servers.
        type: int
        default: 0
      corosync_crypto_cipher:
        description: Cipher of the cluster's traffic.
        type: str
        default: aes256
        choices: [aes256, aes192, aes128]
      corosync_crypto_hash:
        description: Hash of the cluster's traffic.
        type: str
        default: sha256
        choices: [sha512, sha384, sha256]
      corosync_settings:
        description: >-
          A mapping of further settings of corosync.conf by section (C(totem), C(quorum), C(logging), C(system)), or null. A mapping or a
          list of mappings in a section gives subsections.
        type: raw
        default: {}
      corosync_qdevice:
        description: The vote host, or nothing.
        type: dict
        default: {}
        options:
          host:
            description: Address of the vote host.
            type: str
      corosync_qdevice_delegate:
        description: The name under which Ansible reaches the vote host.
        type: str
        default: ""
      corosync_qdevice_timeout_ms:
        description: Milliseconds that corosync waits for a sign of life of its device daemon. By default derived from the failure tolerance.
        type: int
      corosync_qdevice_sync_timeout_ms:
        description: The same while the membership changes. By default derived from the failure tolerance.
        type: int
      corosync_qdevice_heartbeat_ms:
        description: Milliseconds between two greetings to the vote host, at least 500. By default derived from the failure tolerance.
        type: int
      corosync_wait:
        description: Seconds that a restarted server may take to become a member of a cluster with quorum again.
        type: int
        default: 120
      corosync_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives for Corosync. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict
