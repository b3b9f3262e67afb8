---
# SPDX-License-Identifier: GPL-3.0-or-later
__patroni_packages: "{{ ['patroni', 'python3-etcd' if patroni_etcd else 'python3-kazoo'] }}"
