---
# SPDX-License-Identifier: GPL-3.0-or-later
# [{name, address}]: every host of the cluster.
host_servers: []
host_sysctl: {}
host_failure_tolerance_seconds: 5
host_time_sync: auto
# [{name, protocol, ports, sources}]: ports that only these sources may reach. Empty disables the rules.
host_firewall: []
# More of the same, which apply only if host_firewall is not empty, or if they have `always: true`.
host_further_firewall: []
# The VIPs. A node that does not hold one resets connections to it, so that clients retry at once.
host_moving_addresses: []
host_rules_file: /etc/pgha-rules.nft
# The cluster that these rules belong to. A witness may serve several.
host_cluster: main
# Packages of other roles, installed together with this role's.
host_packages: []
host_install_updates: false
host_reboot_seconds: 1800
