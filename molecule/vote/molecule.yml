---
# SPDX-License-Identifier: GPL-3.0-or-later
# The stack vote on inventories/lab_vote. All other settings are in .config/molecule/config.yml.
scenario:
  name: vote
