---
# SPDX-License-Identifier: GPL-3.0-or-later
__pgpool_packages: [pgpool2, python3-cryptography]
