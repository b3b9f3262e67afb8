---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_vote_topology: "{{ pgha_topology }}"
__stack_vote_relay_port: "{{ pgha_relay_port | pgha.cluster.normalise('relay_port') }}"
# The relay through which the agents probe the primary.
__stack_vote_relay: "{{ [__stack_vote_topology.vote_address, __stack_vote_relay_port | int] }}"

# Normalized user variables. Read them only here: a task cannot overwrite a value that -e has set.
__stack_vote_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
