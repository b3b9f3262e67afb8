---
# SPDX-License-Identifier: GPL-3.0-or-later
# corosync_cluster_name, corosync_nodes and corosync_key have no meaningful default and must be given.

# Two servers find a loss after token + consensus, and can do nothing before that.
corosync_token_ms: "{{ corosync_timeouts.token_ms }}"
# 0: 300 ms for two servers, where a consensus below the token is safe; corosync's own (1.2 x token) for more.
corosync_consensus_ms: 0

corosync_crypto_cipher: aes256
corosync_crypto_hash: sha256

# Further settings by section, such as {totem: {knet_compression_model: zlib}, quorum: {wait_for_all: 1}}.
corosync_settings: {}

# The vote host: {} for none, else {host: address}.
corosync_qdevice: {}
# The name under which Ansible reaches the vote host: it signs the servers' certificates.
corosync_qdevice_delegate: ""
# How long corosync waits for a sign of life of the device daemon on its own server.
corosync_qdevice_timeout_ms: "{{ corosync_timeouts.qdevice_timeout_ms }}"
corosync_qdevice_sync_timeout_ms: "{{ corosync_timeouts.qdevice_sync_timeout_ms }}"
# How often a server greets the vote host. It forgets a dead server after 1.5 times this, and until then the survivor
# gets no vote: with the package's 8000 a failover starts 9.5 s after a power cut. It should be done before corosync forms
# the membership without the dead server, for pacemaker sleeps a whole second when it has to ask twice.
corosync_qdevice_heartbeat_ms: "{{ corosync_timeouts.qdevice_heartbeat_ms }}"

# Seconds that a restarted server may take to become a member of a cluster with quorum again.
corosync_wait: 120

# What is derived from the failure tolerance. The variables above win over it.
corosync_timeouts: "{{ (none | pgha.cluster.timeouts(nodes=corosync_nodes | length)).corosync }}"
