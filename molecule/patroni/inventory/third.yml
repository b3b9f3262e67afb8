---
# SPDX-License-Identifier: GPL-3.0-or-later
# A third database node for the lab; passed as a second inventory after inventories/lab_patroni.
all:
  children:
    pgha_database:
      hosts:
        n3: {lab_number: 13}
