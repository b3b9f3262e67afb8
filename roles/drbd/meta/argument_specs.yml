---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: A block device replicated between two nodes with DRBD
    description:
      - Installs DRBD's tools, loads the kernel module, configures one resource with one device, and writes its metadata to an
        empty backing device. Pacemaker, not this role, brings the device up.
    options:
      drbd_resource:
        description: Name of the resource, and of its file.
        type: str
        default: pgha
      drbd_minor:
        description: The device is C(/dev/drbd<number>).
        type: int
        default: 0
      drbd_port:
        description: TCP port for replication, the same on both nodes.
        type: int
        default: 7788
      drbd_servers:
        description: Both nodes, the same list on each.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: The output of C(uname -n) on the node.
            type: str
            required: true
          address:
            description: Its address on the replication network.
            type: str
            required: true
          disk:
            description: Its backing device. The metadata is stored at its end.
            type: path
            required: true
          id:
            description: Its node ID, from 0. Never reuse it for another node.
            type: int
            required: true
      drbd_secret:
        description: The shared secret for peer authentication, 20 to 63 letters and digits.
        type: str
        required: true
        no_log: true
      drbd_cluster:
        description: >-
          Name of a new cluster. A DRBD disk is refused unless its file system has the label derived from this name.
          Empty for an existing cluster, which keeps whatever is on its disk.
        type: str
        default: ""
      drbd_overwrite_signature:
        description: The one type of signature, as C(wipefs) names it, that may be overwritten. Empty for none.
        type: str
        default: ""
      drbd_watchdog:
        type: bool
        default: false
        description: Whether Pacemaker uses watchdog fencing. The fence-peer handler then first makes sure that its CIB is current.
      drbd_fencing:
        description: >-
          Whether a node that has lost its peer outdates or fences it through Pacemaker before it resumes writing.
        type: bool
        default: true
      drbd_resync_max:
        description: The maximum resync rate, per second.
        type: str
        default: 100M
      drbd_resync_min:
        description: The minimum resync rate under client writes, per second.
        type: str
        default: 33M
      drbd_resync_fill:
        description: The amount of resync data in flight.
        type: str
        default: 1M
      drbd_hash:
        description: The hash that compares blocks in a resync and a verification.
        type: str
        default: sha256
      drbd_verify_schedule:
        description: >-
          When the Primary starts an online verification, as a systemd calendar expression (C(OnCalendar)). Empty for never.
        type: str
        default: Sun *-*-* 02:00
      drbd_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives for DRBD. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict
