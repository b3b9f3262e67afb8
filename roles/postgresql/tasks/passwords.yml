---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Add the cluster's passwords to the top of the password file
  pgha.cluster.place:
    files: ["{{ __postgresql_passwords }}"]
