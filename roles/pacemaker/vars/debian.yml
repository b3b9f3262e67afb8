---
# SPDX-License-Identifier: GPL-3.0-or-later
# Includes the tools that resource agents need and a minimal system lacks: ip for IPaddr2, ping for ping, ps for pgsql, and
# fuser for Filesystem. send_arp comes with resource-agents.
__pacemaker_packages:
  - pacemaker
  - pacemaker-cli-utils
  - crmsh
  - resource-agents
  - iproute2
  - iputils-ping
  - libxml2-utils
  - procps
  - psmisc
__pacemaker_defaults: /etc/default/pacemaker
