---
# SPDX-License-Identifier: GPL-3.0-or-later
# This scenario creates and removes the lab for all others. Run by itself, it tests that the lab works and that creating
# it again changes nothing. The settings for all scenarios are in .config/molecule/config.yml.
scenario:
  test_sequence:
    - destroy
    - create
    - converge
    - idempotence
    - verify
    - destroy
