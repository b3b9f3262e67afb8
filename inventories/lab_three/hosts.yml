---
# SPDX-License-Identifier: GPL-3.0-or-later
# Three database nodes on one network, without a witness, fence devices or a VIP. For real servers, copy inventories/example_three.
# Only the lab uses the BMCs, to cut a server's power.
all:
  children:
    pgha_database:
      hosts:
        n1:
          ansible_host: "{{ lab_prefix }}.0.11"
          pgha_addresses: {public: "{{ lab_prefix }}.0.11"}
          lab_bmc_address: "{{ lab_prefix }}.0.111"
        n2:
          ansible_host: "{{ lab_prefix }}.0.12"
          pgha_addresses: {public: "{{ lab_prefix }}.0.12"}
          lab_bmc_address: "{{ lab_prefix }}.0.112"
        n3:
          ansible_host: "{{ lab_prefix }}.0.13"
          pgha_addresses: {public: "{{ lab_prefix }}.0.13"}
          lab_bmc_address: "{{ lab_prefix }}.0.113"
