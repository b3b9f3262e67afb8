---
# SPDX-License-Identifier: GPL-3.0-or-later
# Name of the resource, and of its file.
drbd_resource: pgha
# The device is /dev/drbd<number>.
drbd_minor: 0
drbd_port: 7788
# Name of a new cluster, which refuses a disk with another one's data; empty for a cluster that runs.
drbd_cluster: ""
# What may be overwritten on the backing device, by the one type that wipefs names; empty for nothing.
drbd_overwrite_signature: ""
# Whether a server that is alone outdates or fences the other one before it goes on writing. Needs pacemaker with fencing.
drbd_fencing: true
# How fast a resync may run, how slow it may get beside clients' writes, and how much of it is on its way. A third of a megabyte a second that
# clients write holds it at the second value; until it is through, nobody can take over.
drbd_resync_max: 100M
drbd_resync_min: 33M
drbd_resync_fill: 1M
# What blocks are compared by, in a resync and in a verification: a hash that the kernel has.
drbd_hash: sha256
# When the disks are compared block by block, as systemd writes times (systemd.time); empty for never.
drbd_verify_schedule: Sun *-*-* 02:00
drbd_timeouts: "{{ (none | pgha.cluster.timeouts).drbd }}"
