---
# SPDX-License-Identifier: GPL-3.0-or-later
# Started at boot: a server that comes back joins the cluster, which decides what it may run.
pacemaker_enabled: true
# Settings of pacemaker's own environment file, such as {PCMK_debug: pacemaker-controld}.
pacemaker_environment: {}
# Units that systemd starts again as long as pacemaker runs, such as [corosync-qdevice.service].
pacemaker_upholds: []
# What a server needs to be of use as a member: a command that is tried until it succeeds, before each start of pacemaker.
pacemaker_waits_for: ""
# What makes the stop of what the cluster runs here short, and may take minutes: run before pacemaker stops, at a reboot too.
pacemaker_before_stop: ""
