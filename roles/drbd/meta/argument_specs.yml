---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: One block device on two servers with DRBD
    description:
      - Installs DRBD's tools, loads the kernel's module, places the configuration of one resource with one device, and
        writes its metadata once, on a device that holds nothing. Pacemaker brings the device up, and not this role.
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
        description: TCP port of the replication, the same on both servers.
        type: int
        default: 7788
      drbd_servers:
        description: Both servers, the same list on each of them.
        type: list
        elements: dict
        required: true
        options:
          name:
            description: What C(uname -n) says there.
            type: str
            required: true
          address:
            description: Its address in the network of the replication.
            type: str
            required: true
          disk:
            description: Its backing device. The end of it holds the metadata.
            type: path
            required: true
          id:
            description: Its number, from 0; never give it to another server.
            type: int
            required: true
      drbd_secret:
        description: What both servers prove to know before they connect, 20 to 63 letters and digits.
        type: str
        required: true
        no_log: true
      drbd_cluster:
        description: >-
          Name of a new cluster. It refuses a disk on which DRBD has replicated something else than its own file system, whose
          label is made of the name. Empty for a cluster that runs, and goes on with what is there.
        type: str
        default: ""
      drbd_overwrite_signature:
        description: The one type of signature, as C(wipefs) names it, that may be overwritten. Empty for none.
        type: str
        default: ""
      drbd_fencing:
        description: >-
          Whether a server that has lost the other one outdates or fences it, through pacemaker, before it goes on
          writing.
        type: bool
        default: true
      drbd_resync_max:
        description: How much a resync may copy in a second.
        type: str
        default: 100M
      drbd_resync_min:
        description: How far a resync may be slowed down for clients' writes, in a second.
        type: str
        default: 33M
      drbd_resync_fill:
        description: How much of a resync is on its way at a time.
        type: str
        default: 1M
      drbd_hash:
        description: What blocks are compared by, in a resync and in a verification.
        type: str
        default: sha256
      drbd_verify_schedule:
        description: >-
          When the server that is Primary compares its disk block by block with the other one's, as systemd writes times
          (C(OnCalendar)). Empty for never.
        type: str
        default: Sun *-*-* 02:00
      drbd_timeouts:
        description: What P(pgha.cluster.timeouts#filter) derives for DRBD. The playbooks set it from C(pgha_failure_tolerance_seconds).
        type: dict
