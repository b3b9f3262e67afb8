---
# SPDX-License-Identifier: GPL-3.0-or-later
__patroni_packages: [patroni, python3-kazoo]
