---
# SPDX-License-Identifier: GPL-3.0-or-later
# Entry point: declares this node's data to be the cluster's, and runs Patroni.
- name: Mark the data as verified, and run Patroni now and at boot
  pgha.cluster.place:
    files:
      - {path: "{{ __patroni_verified }}", mode: "0644", content: ""}
    services:
      # Never restarted, because that would stop PostgreSQL.
      - {name: patroni.service, files: ["{{ __patroni_config }}", "{{ __patroni_tls }}"], on_change: reloaded}
