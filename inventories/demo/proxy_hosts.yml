---
# SPDX-License-Identifier: GPL-3.0-or-later
# `make demo PROXY=…` adds this to a lab inventory.
all:
  vars:
    pgha_proxy_vip: "{{ lab_prefix }}.0.102"
  children:
    pgha_proxy:
      hosts:
        p1:
          ansible_host: "{{ lab_prefix }}.2.21"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.21"
            management: "{{ lab_prefix }}.2.21"
          lab_bmc_address: "{{ lab_prefix }}.2.121"
        p2:
          ansible_host: "{{ lab_prefix }}.2.22"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.22"
            management: "{{ lab_prefix }}.2.22"
          lab_bmc_address: "{{ lab_prefix }}.2.122"
