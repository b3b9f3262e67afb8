---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_vote_topology: "{{ pgha_topology }}"
__stack_vote_relay_port: "{{ pgha_relay_port | default(none) | pgha.cluster.normalise('relay_port') }}"
# Where the agents ask for the primary.
__stack_vote_relay: "{{ [__stack_vote_topology.vote_address, __stack_vote_relay_port | int] }}"

# The user's variables in canonical form. Read them only here: a task cannot rewrite a value that -e has set.
__stack_vote_input_cluster_name: "{{ pgha_cluster_name | pgha.cluster.normalise('cluster_name') }}"
