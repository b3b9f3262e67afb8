---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Run the witness's relay to the primary
    description:
      - Runs HAProxy as a relay from a port on the witness to the primary's address. It is stateless and can serve several
        clusters, each on its own port.
    options:
      vote_relay_name: &name
        type: str
        default: main
        description: The name of the cluster, used in the names of the unit and the configuration file.
      vote_relay_listen:
        type: list
        elements: str
        default: []
        description: The witness's own addresses to listen on. It must not be empty.
      vote_relay_port:
        type: int
        default: 5433
        description: The TCP port to listen on; at least 1024.
      vote_relay_target:
        type: str
        default: ""
        description: The address of the primary. It may be empty only with O(vote_relay_nodes).
      vote_relay_nodes:
        type: list
        elements: dict
        default: []
        description: Without a write VIP, C(name) and C(addresses) of both nodes. Each is relayed to the other.
      vote_relay_node_targets:
        type: dict
        default: {}
        description: The address at which the witness reaches each of these nodes, by name.
      vote_relay_target_port:
        type: int
        default: 5432
        description: PostgreSQL's TCP port there.
      vote_relay_sources:
        type: list
        elements: str
        default: []
        description: The allowed client addresses, which are those of the database nodes. It must not be empty.
      vote_relay_connect_milliseconds:
        type: int
        default: 500
        description: The timeout for connecting to the primary, in milliseconds.
      vote_relay_answer_milliseconds:
        type: int
        default: 700
        description: The timeout for a response from the primary after it has accepted the connection, in milliseconds.
  remove:
    short_description: Stop this cluster's relay, and delete its files
    description: The package and the relays of other clusters stay.
    version_added: 0.5.0
    options:
      vote_relay_name: *name
