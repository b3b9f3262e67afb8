---
# SPDX-License-Identifier: GPL-3.0-or-later
__sbd_delay_unit: /etc/systemd/system/pgha-boot-delay.service
