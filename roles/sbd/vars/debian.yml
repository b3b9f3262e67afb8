---
# SPDX-License-Identifier: GPL-3.0-or-later
__sbd_packages: [sbd]
__sbd_defaults: /etc/default/sbd
