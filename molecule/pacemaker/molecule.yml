---
# SPDX-License-Identifier: GPL-3.0-or-later
# The stack pacemaker on inventories/lab_pacemaker. All other settings are in .config/molecule/config.yml.
scenario:
  name: pacemaker
