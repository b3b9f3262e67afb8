---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Watchdog fencing with diskless sbd
    version_added: 0.2.0
    description:
      - Installs sbd, which resets a node that loses quorum or hangs. It starts with Corosync, so on a running node it takes effect at
        the next restart of Corosync. The role sets no cluster property.
    options:
      sbd_device:
        description: The watchdog device.
        type: path
        default: /dev/watchdog
      sbd_module:
        description: A kernel module to load for the device, now and at boot; empty for none.
        type: str
        default: ""
      sbd_timeout_seconds:
        description: The timeout of the watchdog. It must exceed the C(sync_timeout) of corosync-qdevice.
        type: int
        default: 19
      sbd_boot_delay_seconds:
        description: Corosync starts no earlier than this after the boot, so that a node does not rejoin while it is being fenced.
        type: int
        default: 48
