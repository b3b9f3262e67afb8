---
# SPDX-License-Identifier: GPL-3.0-or-later
sbd_device: /dev/watchdog
sbd_module: ""
sbd_timeout_seconds: 19
sbd_boot_delay_seconds: 48
