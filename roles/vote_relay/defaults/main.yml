---
# SPDX-License-Identifier: GPL-3.0-or-later
# Identifies this cluster's relay on a shared witness.
vote_relay_name: main
# The witness's own addresses that the database nodes connect to.
vote_relay_listen: []
vote_relay_port: 5433
# The address at which the primary serves clients.
vote_relay_target: ""
vote_relay_nodes: []
vote_relay_node_targets: {}
vote_relay_target_port: 5432
# The allowed clients: only the addresses of the database nodes.
vote_relay_sources: []
# Their sum must be below pgha-agent's timeout of 1.5 s, after which the witness itself counts as unresponsive.
vote_relay_connect_milliseconds: 500
vote_relay_answer_milliseconds: 700
