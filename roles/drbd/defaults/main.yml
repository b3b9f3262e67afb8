---
# SPDX-License-Identifier: GPL-3.0-or-later
# Name of the resource, and of its file.
drbd_resource: pgha
# The device is /dev/drbd<number>.
drbd_minor: 0
drbd_port: 7788
# Name of a new cluster, which refuses a disk with another cluster's data; empty for an existing cluster.
drbd_cluster: ""
# The one signature type, as wipefs names it, that may be overwritten on the backing device; empty for none.
drbd_overwrite_signature: ""
# Whether a node that has lost its peer outdates or fences it before it resumes writing. Needs Pacemaker with fencing.
drbd_fencing: true
# Pacemaker uses watchdog fencing.
drbd_watchdog: false
# The maximum resync rate, the minimum under client writes, and the amount in flight. Client writes of a third of a megabyte per
# second already hold it at the minimum, and no failover is possible until the resync has finished.
drbd_resync_max: 100M
drbd_resync_min: 33M
drbd_resync_fill: 1M
# The hash that compares blocks in a resync and a verification; the kernel must support it.
drbd_hash: sha256
# When to run an online verification, as a calendar expression (systemd.time); empty for never.
drbd_verify_schedule: Sun *-*-* 02:00
drbd_timeouts: "{{ (none | pgha.cluster.timeouts).drbd }}"
