---
# SPDX-License-Identifier: GPL-3.0-or-later
sbd_device: /dev/watchdog
sbd_module: ""
sbd_timeout_seconds: 18
sbd_boot_delay_seconds: 46
