---
# SPDX-License-Identifier: GPL-3.0-or-later
all:
  vars:
    pgha_haproxy: true
    pgha_pgbouncer: true
