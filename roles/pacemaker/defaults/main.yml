---
# SPDX-License-Identifier: GPL-3.0-or-later
# Start at boot: a rebooted node rejoins the cluster, which decides what it may run.
pacemaker_enabled: true
# Settings in Pacemaker's environment file, such as {PCMK_debug: pacemaker-controld}.
pacemaker_environment: {}
# Units that systemd keeps running while Pacemaker runs, such as [corosync-qdevice.service].
pacemaker_upholds: []
# A command that is retried until it succeeds before each start of Pacemaker, to wait for something that the node needs.
pacemaker_waits_for: ""
# A command that shortens the stop of this node's resources. It runs before Pacemaker stops, also at a reboot, and may take minutes.
pacemaker_before_stop: ""
# The node runs ocf:pgha:pgsql, whose pgha-guard does the work of pgha-recall.
pacemaker_with_guard: false
