---
# SPDX-License-Identifier: GPL-3.0-or-later
__pgbouncer_packages: [pgbouncer, python3-cryptography, python3-psycopg2]
