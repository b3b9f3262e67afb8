---
# SPDX-License-Identifier: GPL-3.0-or-later
# The stack drbd on inventories/lab_drbd. All other settings are in .config/molecule/config.yml.
scenario:
  name: drbd
