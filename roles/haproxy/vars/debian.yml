---
# SPDX-License-Identifier: GPL-3.0-or-later
__haproxy_packages: [haproxy, python3-psycopg2]
