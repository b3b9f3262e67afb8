---
# SPDX-License-Identifier: GPL-3.0-or-later
__vote_host_packages: [corosync-qnetd]
# The nodes' heartbeat may be this short, and qnetd would reject them otherwise. A dead node must be dropped before its peer can act.
__vote_host_settings:
  heartbeat_interval_min: 500
__vote_host_defaults: /etc/default/corosync-qnetd
