---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Create disposable servers on one host
    description:
      - Runs on the lab host, as root. Creates podman containers that boot systemd and sshd, up to three networks, and for each server a
        simulated IPMI BMC that controls its power.
      - A repeated run completes a partial lab, and starts, thaws and reconnects its servers.
    options:
      lab_name:
        type: str
        default: demo
        description: Name of the lab. Up to 11 lower-case letters and digits, a letter first.
      lab_state:
        type: str
        choices: [present, absent]
        default: present
        description: Whether the lab exists. C(absent) removes the servers, their data, the networks and the BMCs.
      lab_release:
        type: str
        choices: [bookworm, trixie, forky]
        default: bookworm
        description: Debian release of the servers; forky is Debian testing.
      lab_root:
        type: path
        default: /var/lib/pgha-lab
        description: The directory that holds a directory for each lab.
      lab_networks:
        type: dict
        default: {}
        description: Network name (C(public), C(replication), C(management)) to IPv4 subnet, C(eth0) of the servers first.
      lab_routed:
        type: bool
        default: false
        description: Whether this machine routes between the lab's networks without NAT.
      lab_servers:
        type: list
        elements: dict
        default: []
        description: The servers. The filter C(pgha.lab.lab_servers) derives them from an inventory.
        options:
          name:
            type: str
            required: true
            description: Name and host name of the server.
          addresses:
            type: dict
            required: true
            description: Network name to address.
          bmc_address:
            type: str
            required: true
            description: The address of its BMC, in the network C(management).
          bmc_port:
            type: int
            description: The port of its BMC.
          bmc_username:
            type: str
            description: The user name of its BMC.
          kind:
            type: str
            description: C(container), which uses the host's kernel, or C(machine), with its own kernel, memory and disks.
          memory:
            type: int
            description: Memory of a machine in MiB.
          disks:
            type: list
            elements: dict
            description: The additional disks of a machine, starting at C(/dev/ubdb).
            options:
              name:
                type: str
                required: true
                description: Its name; the disk is C(/dev/disk/by-id/lab-<name>).
              megabytes:
                type: int
                description: The size of a local disk in MiB.
              shared:
                type: bool
                description: Whether all servers with a disk of this name share it.
              server:
                type: str
                description: The machine that exports this disk over iSCSI.
      lab_drop:
        type: list
        elements: str
        default: []
        description: Servers to remove from the lab, with their data. One that is still in C(lab_servers) is recreated empty.
      lab_space:
        type: int
        default: 4096
        description: The free space in MiB that a new lab requires below C(/var/lib).
      lab_boot_seconds:
        type: int
        default: 120
        description: How many seconds to wait for SSH on each server.
      lab_shares:
        type: int
        default: 8192
        description: >-
          The CPU weight of each new server. A session on the host, such as one Ansible worker, has 1024. With two labs, give more to the
          one whose cluster must not miss its timeouts.
      lab_image_packages:
        type: list
        elements: str
        default:
          - ca-certificates
          - dbus
          - iproute2
          - iputils-ping
          - kmod
          - less
          - libpam-systemd
          - logrotate
          - netbase
          - nftables
          - openssh-server
          - procps
          - python3
          - python3-apt
          - systemd
          - systemd-sysv
          - tzdata
        description: The base packages of every server, as after Debian's installer. Changing the list builds a new image.
      lab_preinstalled:
        type: list
        elements: str
        default: []
        description: Further packages in the image of the containers, so that a deploy need not install them. Their services are disabled.
      lab_machine_packages:
        type: list
        elements: str
        default:
          - chrony
          - corosync
          - corosync-qdevice
          - crmsh
          - dmsetup
          - drbd-utils
          - fence-agents
          - ipmitool
          - libxml2-utils
          - lvm2
          - nginx-light
          - open-iscsi
          - pacemaker
          - pacemaker-cli-utils
          - postgresql
          - postgresql-client
          - psmisc
          - python3-cryptography
          - python3-psycopg2
          - resource-agents
          - sg3-utils
          - sudo
          - xfsprogs
        description: >-
          Additional packages for machines, where installing is slow. Their services are disabled. Changing the list builds a new root disk.
