---
# SPDX-License-Identifier: GPL-3.0-or-later
# bubblewrap keeps a recovery out of the live tablespaces.
__pgbackrest_packages: [pgbackrest, python3-cryptography, bubblewrap]
