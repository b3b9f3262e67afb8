---
# SPDX-License-Identifier: GPL-3.0-or-later
# A cluster whose nodes are all up keeps its quorum while the witness restarts.
- name: Start and enable corosync-qnetd
  pgha.cluster.place:
    services:
      - name: corosync-qnetd.service
        files: ["{{ __vote_host_defaults }}"]
