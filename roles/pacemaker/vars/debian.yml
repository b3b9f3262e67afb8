---
# SPDX-License-Identifier: GPL-3.0-or-later
# Includes the tools that resource agents need and a minimal system lacks: ip for IPaddr2, ping for ping, ps for pgsql, and
# fuser for Filesystem. send_arp comes with resource-agents.
__pacemaker_packages: "{{ __pacemaker_tools + __pacemaker_agent_packages }}"
__pacemaker_agent_packages: [resource-agents]
__pacemaker_tools:
  - pacemaker
  - pacemaker-cli-utils
  - crmsh
  - iproute2
  - iputils-ping
  - libxml2-utils
  - procps
  - psmisc
__pacemaker_defaults: /etc/default/pacemaker
