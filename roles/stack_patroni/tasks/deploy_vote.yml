---
# SPDX-License-Identifier: GPL-3.0-or-later
# The witness runs only ZooKeeper or etcd, which is set up with the other hosts.
[]
