---
# SPDX-License-Identifier: GPL-3.0-or-later
# The witness runs only ZooKeeper, which `prepare` has set up.
[]
