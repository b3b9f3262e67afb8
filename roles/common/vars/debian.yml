---
# SPDX-License-Identifier: GPL-3.0-or-later
# What the roles know of Debian and Ubuntu: first what differs between their releases, then the names that they share.
# Python's part is in module_utils/common/system/platform_facts.py.
__common_releases:
  # Any other release, and the default of each key.
  other:
    postgresql: ""
    fence_agents: {}
    resource_agents: [resource-agents]
    kernel: linux-image-amd64
    patroni_with_etcd: true
    restricted_namespaces: false
    sudo_rs: false
  Debian 12:
    postgresql: "15"
    # After a member of etcd was frozen, Patroni 3.0 keeps a stale copy of the keys, and never records a synchronous standby again.
    patroni_with_etcd: false
    # One package contains all fence agents, and does not depend on the tools that they run.
    fence_agents:
      fence_ipmilan: [fence-agents, ipmitool]
      fence_idrac: [fence-agents, ipmitool]
      fence_ilo3: [fence-agents, ipmitool]
      fence_ilo4: [fence-agents, ipmitool]
      fence_ilo5: [fence-agents, ipmitool]
      fence_imm: [fence-agents, ipmitool]
      fence_redfish: [fence-agents]
      fence_vmware_rest: [fence-agents]
      fence_virsh: [fence-agents, openssh-client]
      fence_pve: [fence-agents]
      fence_apc_snmp: [fence-agents, snmp]
      fence_scsi: [fence-agents, sg3-utils]
  Debian 13:
    postgresql: "17"
    fence_agents: &one_package_each
      fence_ipmilan: [fence-agents-ipmilan]
      fence_idrac: [fence-agents-ipmilan]
      fence_ilo3: [fence-agents-ipmilan]
      fence_ilo4: [fence-agents-ipmilan]
      fence_ilo5: [fence-agents-ipmilan]
      fence_imm: [fence-agents-ipmilan]
      fence_redfish: [fence-agents-redfish]
      fence_vmware_rest: [fence-agents-vmware-rest]
      fence_virsh: [fence-agents-virsh]
      fence_pve: [fence-agents-pve]
      fence_apc_snmp: [fence-agents-apc-snmp]
      fence_scsi: [fence-agents-scsi]
  # Debian testing has no number.
  Debian forky:
    postgresql: "18"
    fence_agents: *one_package_each
  Ubuntu 24:
    postgresql: "16"
    fence_agents: *one_package_each
    resource_agents: [resource-agents-base, resource-agents-extra]
    kernel: linux-image-generic
    # AppArmor denies unprivileged user namespaces to a program without a profile. Later releases have one for bubblewrap.
    restricted_namespaces: true
  Ubuntu 26:
    postgresql: "18"
    fence_agents: *one_package_each
    resource_agents: [resource-agents-base, resource-agents-extra]
    kernel: linux-image-generic
    sudo_rs: true
__common_release: >-
  {{ __common_releases.other | combine(
  __common_releases.get(ansible_facts['distribution'] ~ ' ' ~ ansible_facts['distribution_release'] | default(''), {}),
  __common_releases.get(ansible_facts['distribution'] ~ ' ' ~ ansible_facts['distribution_major_version'], {})) }}
# It reads the same files as the original sudo, and rejects a setting that it does not have.
__common_sudo_rs: "{{ __common_release.sudo_rs or 'sudo-rs' in (host_installed | default('')).split() }}"

# Role corosync
__corosync_packages: [corosync]
__corosync_qdevice_packages: [corosync-qdevice]
__corosync_qdevice_defaults: /etc/default/corosync-qdevice
__corosync_qdevice_database: /etc/corosync/qdevice/net/nssdb

# Role drbd
__drbd_packages: [drbd-utils]
__drbd_unit: drbd.service

# Role etcd
__etcd_packages: [etcd-client, etcd-server, python3-cryptography]

# Role failover_agent
__failover_agent_packages: [python3-psycopg2, sudo, iputils-ping]

# Role fencing
__fencing_ipmitool: /usr/bin/ipmitool
__fencing_agent_packages: "{{ __common_release.fence_agents }}"

# Role haproxy
__haproxy_packages: [haproxy, python3-psycopg2]

# Role host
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

# Role keepalived
__keepalived_packages: [keepalived]
__keepalived_unit: keepalived.service

# Role monitoring
__monitoring_exporters:
  - job: node
    port: 9100
    packages: [prometheus-node-exporter]
    unit: prometheus-node-exporter.service
    wanted: true
  - job: postgres
    port: 9187
    packages: [prometheus-postgres-exporter]
    unit: prometheus-postgres-exporter.service
    wanted: "{{ monitoring_postgresql | bool }}"
  - job: hacluster
    port: 9664
    packages: [prometheus-hacluster-exporter, sudo]
    unit: ha_cluster_exporter.service
    wanted: "{{ monitoring_pacemaker | bool }}"

# Role pacemaker
# Includes the tools that resource agents need and a minimal system lacks: ip for IPaddr2, ping for ping, ps for pgsql, and
# fuser for Filesystem. send_arp comes with resource-agents.
__pacemaker_packages: "{{ __pacemaker_tools + __common_release.resource_agents }}"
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

# Role patroni
__patroni_packages: "{{ ['patroni', 'python3-etcd' if patroni_etcd else 'python3-kazoo'] }}"

# Role pgbackrest
# bubblewrap keeps a recovery out of the live tablespaces.
__pgbackrest_packages: [pgbackrest, python3-cryptography, bubblewrap]

# Role pgbouncer
__pgbouncer_packages: [pgbouncer, python3-cryptography, python3-psycopg2]

# Role pgpool
__pgpool_packages: [pgpool2, python3-cryptography]

# Role postgresql, which has the rest in its own debian.yml
__postgresql_version: "{{ __common_release.postgresql }}"

# Role sbd
__sbd_packages: [sbd]
__sbd_defaults: /etc/default/sbd

# Role vote_host
__vote_host_packages: [corosync-qnetd]
# The nodes' heartbeat may be this short, and qnetd would reject them otherwise. A dead node must be dropped before its peer can act.
__vote_host_settings:
  heartbeat_interval_min: 500
__vote_host_defaults: /etc/default/corosync-qnetd

# Role vote_relay
__vote_relay_packages: [haproxy]

# Role zookeeper
# Not the package zookeeper, which needs a graphical Java runtime.
__zookeeper_packages: [default-jre-headless, libzookeeper-java, openssl, python3-cryptography]
# The manifest of zookeeper.jar lacks netty-codec, which TLS needs.
__zookeeper_classpath: /usr/share/java/zookeeper.jar:/usr/share/java/netty-codec.jar:/usr/share/java/slf4j-simple.jar
