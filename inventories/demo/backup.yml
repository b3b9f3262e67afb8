---
# SPDX-License-Identifier: GPL-3.0-or-later
# `make demo BACKUP=yes` adds this to a lab inventory.
all:
  vars:
    pgha_backup:
      repository: host
      encrypt: true
  children:
    pgha_backup:
      hosts:
        b1:
          ansible_host: "{{ lab_prefix }}.2.31"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.31"
            management: "{{ lab_prefix }}.2.31"
          lab_bmc_address: "{{ lab_prefix }}.2.131"
