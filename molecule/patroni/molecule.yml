---
# SPDX-License-Identifier: GPL-3.0-or-later
# The stack patroni on inventories/lab_patroni. All other settings are in .config/molecule/config.yml.
scenario:
  name: patroni
