---
# SPDX-License-Identifier: GPL-3.0-or-later
__etcd_packages: [etcd-client, etcd-server, python3-cryptography]
