---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Cluster membership and quorum with Corosync
    description:
      - Installs Corosync with its key and configuration, and connects it to the witness. Applies a changed configuration by
        reload if possible, otherwise by restarting one node at a time.
    options:
      corosync_cluster_name:
        description: Name of the cluster.
        type: str
        required: true
      corosync_nodes:
        description: The nodes of the cluster, the same list on every node.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: Name of the node, also in Pacemaker.
            type: str
            required: true
          id:
            description: The node ID. Never reuse it for another node.
            type: int
            required: true
          addresses:
            description: Its address on each of one to eight links, in the same order for all nodes.
            type: list
            elements: str
            required: true
      corosync_key:
        description: The cluster's key, text of 128 to 4096 characters.
        type: str
        required: true
        no_log: true
      corosync_token_ms:
        description: The token timeout in milliseconds, after which a node counts as lost. By default derived from the failure tolerance.
        type: int
      corosync_consensus_ms:
        description: Milliseconds to agree on a new membership; 0 means 300.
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
        description: The witness; empty for none.
        type: dict
        default: {}
        options:
          host:
            description: Address of the witness.
            type: str
      corosync_qdevice_delegate:
        description: The witness's inventory name.
        type: str
        default: ""
      corosync_qdevice_timeout_ms:
        description: Milliseconds that Corosync waits for a poll from corosync-qdevice. By default derived from the failure tolerance.
        type: int
      corosync_qdevice_sync_timeout_ms:
        description: The same timeout during a membership change. By default derived from the failure tolerance.
        type: int
      corosync_qdevice_heartbeat_ms:
        description: Milliseconds between heartbeats to the witness, at least 500. By default derived from the failure tolerance.
        type: int
      corosync_wait:
        description: Seconds that a restarted node may take to rejoin a quorate cluster.
        type: int
        default: 120
      corosync_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives for Corosync. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict
