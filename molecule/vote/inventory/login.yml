---
# SPDX-License-Identifier: GPL-3.0-or-later
# Log in as a user other than root; passed as a second inventory after inventories/lab_vote.
all:
  hosts:
    n1: {ansible_user: dba, ansible_become: true}
    n2: {ansible_user: dba, ansible_become: true}
    v1: {ansible_user: dba, ansible_become: true}
