---
# SPDX-License-Identifier: GPL-3.0-or-later
# One at a time: a start returns when the server has joined the quorum, or has found that there is none.
- name: Run ZooKeeper, now and at boot
  pgha.cluster.place:
    services:
      - name: pgha-zookeeper.service
        files: ["{{ __zookeeper_directory }}", "{{ __zookeeper_unit }}"]
  throttle: 1
