---
# SPDX-License-Identifier: GPL-3.0-or-later
# The stack keepalived on inventories/lab_keepalived. All other settings are in .config/molecule/config.yml.
scenario:
  name: keepalived
