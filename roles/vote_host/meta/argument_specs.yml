---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: A Corosync witness for two-node clusters
    description:
      - Installs and runs corosync-qnetd with its own certificate authority. It may serve several clusters.
    options:
      vote_host_settings:
        description: Further settings of corosync-qnetd, name to value.
        type: dict
        default: {}
      vote_host_address:
        description: Address to listen on; empty for all of them.
        type: str
        default: ""
