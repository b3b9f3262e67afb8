---
# SPDX-License-Identifier: GPL-3.0-or-later
__host_packages:
  - procps
  - iproute2
  - nftables
  # Tasks of other roles run as postgres, also where root logs in. Debian's installer leaves it out when root has a password.
  - sudo
# Each excludes the others: to install one is to remove another, and the time servers that somebody has given it.
__host_time_services:
  chrony: chrony.service
  ntpsec: ntpsec.service
  openntpd: openntpd.service
  systemd-timesyncd: systemd-timesyncd.service
# Apt judges their age by their directory, and one that was emptied lately looks fresh.
__host_package_lists: /var/lib/apt/lists/*_Packages*
__host_filter_probe: [/usr/sbin/nft, --check, add table inet pgha_probe]
# A package that was removed and left its settings is listed, too.
__host_list_packages: [dpkg-query, --show, "--showformat=${db:Status-Status}:${Package} "]
__host_package_journal: /var/lib/dpkg/updates/[0-9]*
__host_complete_packages: [dpkg, --force-confdef, --force-confold, --configure, --pending]
# Without --no-remove it may end a conflict by removing what somebody needs.
__host_fix_packages: [apt-get, --fix-broken, install, --yes, --no-remove, --no-install-recommends,
                      -oDPkg::Lock::Timeout=60, -oDPkg::Options::=--force-confdef, -oDPkg::Options::=--force-confold]
__host_start_policy: /usr/sbin/policy-rc.d
# unattended-upgrades does all servers in the same hour of the night.
__host_held_back_file: /etc/apt/apt.conf.d/52pgha
__host_held_back: |
  // Placed by pgha.cluster. Installed under a running PostgreSQL, an update leaves its old program with new libraries: PL/pgSQL fails, and a
  // standby that loses its connection never gets it back. The others are stopped by theirs. Yours to install: docs/runbooks/rolling_restart.md
  Unattended-Upgrade::Package-Blacklist { "postgresql-[0-9]+$"; "corosync$"; "pacemaker$"; "keepalived$"; };
