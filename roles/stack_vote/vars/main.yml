---
# SPDX-License-Identifier: GPL-3.0-or-later
__stack_vote_relay_port: "{{ pgha_config.relay_port }}"
# The relay through which the agents probe the primary. An election needs none.
__stack_vote_relay: "{{ [] if pgha_config.capabilities.election else [pgha_topology.vote_address, __stack_vote_relay_port | int] }}"

# A playbook of the collection has registered it. See docs/stack-operations.md.
pgha_config: "{{ '*' | pgha.cluster._resolved }}"  # noqa: var-naming[no-role-prefix]
