---
# SPDX-License-Identifier: GPL-3.0-or-later
__host_packages:
  - procps
  - iproute2
  - nftables
  # Other roles become postgres, even when root logs in. Debian's installer omits sudo if root has a password.
  - sudo
# These packages conflict: installing one removes the other, along with its configured time servers.
__host_time_services:
  chrony: chrony.service
  ntpsec: ntpsec.service
  openntpd: openntpd.service
  systemd-timesyncd: systemd-timesyncd.service
# apt judges their age by the directory's timestamp, so a recently emptied directory looks fresh.
__host_package_lists: /var/lib/apt/lists/*_Packages*
__host_filter_probe: [/usr/sbin/nft, --check, add table inet pgha_probe]
# Also lists removed packages whose configuration files remain.
__host_list_packages: [dpkg-query, --show, "--showformat=${db:Status-Status}:${Package} "]
__host_package_journal: /var/lib/dpkg/updates/[0-9]*
__host_complete_packages: [dpkg, --force-confdef, --force-confold, --configure, --pending]
# Without --no-remove, apt may resolve a conflict by removing a needed package.
__host_fix_packages: [apt-get, --fix-broken, install, --yes, --no-remove, --no-install-recommends,
                      -oDPkg::Lock::Timeout=60, -oDPkg::Options::=--force-confdef, -oDPkg::Options::=--force-confold]
__host_start_policy: /usr/sbin/policy-rc.d
# unattended-upgrades would update all nodes within the same hour.
__host_held_back_file: /etc/apt/apt.conf.d/52pgha
__host_held_back: |
  // Placed by pgha.cluster. Updating a running PostgreSQL mixes its old binary with new libraries: PL/pgSQL fails, and a standby cannot
  // reconnect. Updating the other packages stops their services. Install these updates manually: docs/guides/rolling-restart.md
  Unattended-Upgrade::Package-Blacklist { "postgresql-[0-9]+$"; "corosync$"; "pacemaker$"; "sbd$"; "keepalived$"; "patroni$"; "libzookeeper-java$"; };
