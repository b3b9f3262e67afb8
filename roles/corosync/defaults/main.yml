---
# SPDX-License-Identifier: GPL-3.0-or-later
# corosync_cluster_name, corosync_nodes and corosync_key have no meaningful default and must be given.

# Two nodes detect a loss after token + consensus; no failover starts earlier.
corosync_token_ms: "{{ corosync_timeouts.token_ms }}"
# 0: 300 ms for two nodes, where a consensus below the token is safe; Corosync's default (1.2 x token) for more.
corosync_consensus_ms: 0

corosync_crypto_cipher: aes256
corosync_crypto_hash: sha256

# Further settings by section, such as {totem: {knet_compression_model: zlib}, quorum: {wait_for_all: 1}}.
corosync_settings: {}

# The witness: {} for none, else {host: address}.
corosync_qdevice: {}
# The witness's inventory name. It signs the nodes' certificates.
corosync_qdevice_delegate: ""
# How long Corosync waits for a poll from the local corosync-qdevice.
corosync_qdevice_timeout_ms: "{{ corosync_timeouts.qdevice_timeout_ms }}"
corosync_qdevice_sync_timeout_ms: "{{ corosync_timeouts.qdevice_sync_timeout_ms }}"
# The heartbeat interval to the witness. The witness drops a dead node after 1.5 intervals, and only then votes for the
# survivor: with the package's 8000 ms, a failover starts 9.5 s after a power loss. That should happen before Corosync forms
# the new membership, because Pacemaker sleeps for a second if it has to ask twice.
corosync_qdevice_heartbeat_ms: "{{ corosync_timeouts.qdevice_heartbeat_ms }}"

# Seconds that a restarted node may take to rejoin a quorate cluster.
corosync_wait: 120

# The values derived from the failure tolerance. The variables above override them.
corosync_timeouts: "{{ (none | pgha.cluster.timeouts).corosync }}"
