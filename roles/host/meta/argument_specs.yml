---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Prepare the operating system of a cluster host
    description:
      - Sets up host names, kernel settings, time synchronisation and packet filter rules. Disables no firewall or security module.
    options:
      host_servers:
        type: list
        elements: dict
        default: []
        description: Every host of the cluster, with C(name) and C(address).
      host_sysctl:
        type: dict
        default: {}
        description: Kernel settings that override this role's defaults.
      host_failure_tolerance_seconds:
        type: float
        default: 5
        version_added: 0.4.0
        description: The longest stall that a TCP connection must survive, from 1 to 60. It decides C(net.ipv4.tcp_retries2).
      host_time_sync:
        type: str
        choices: ["auto", "on", "off"]
        default: auto
        description:
          - Whether to synchronise the time. V(auto) does so except in containers.
          - Uses the installed time service, or installs chrony if there is none.
      host_further_firewall:
        type: list
        elements: dict
        default: []
        description: More entries like those of O(host_firewall), which apply only if that is not empty, or if their key C(always) is true.
      host_firewall:
        type: list
        elements: dict
        default: []
        description:
          - Ports to restrict to certain sources, with nftables rules in a separate table.
          - Other ports and any existing firewall are left unchanged.
        options:
          name:
            type: str
            required: true
            description: A label for the rule, in lower-case letters and underscores.
          protocol:
            type: str
            choices: [tcp, udp]
            required: true
            description: The protocol.
          ports:
            type: list
            elements: str
            required: true
            description: Ports and ranges such as C(5405-5412).
          sources:
            type: list
            elements: str
            required: true
            description: Addresses and networks that may reach them.
      host_moving_addresses:
        type: list
        elements: str
        default: []
        description: The VIPs. A node that does not hold one resets TCP connections to it.
      host_packages:
        type: list
        elements: str
        default: []
        description: Packages of other roles to install in the same transaction. Installing them starts no service.
      host_rules_file:
        type: path
        default: /etc/pgha-rules.nft
        description: The file that loads the rules before the cluster starts. Each cluster's rules are in a directory next to it.
      host_cluster:
        type: str
        default: main
        description: The cluster name. A host that serves several clusters has separate rules for each, and accepts the sources of all.
      host_install_updates:
        type: bool
        default: false
        version_added: 0.3.0
        description: Whether the entry point C(reboot) installs the updates of the operating system first.
      host_reboot_seconds:
        type: int
        default: 1800
        version_added: 0.3.0
        description: How long a reboot may take.
