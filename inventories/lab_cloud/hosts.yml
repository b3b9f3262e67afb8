---
# SPDX-License-Identifier: GPL-3.0-or-later
# Three servers on one network, without fence devices or a VIP. For real servers, copy inventories/example_cloud.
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
    pgha_vote:
      hosts:
        v1:
          ansible_host: "{{ lab_prefix }}.0.19"
          pgha_addresses: {public: "{{ lab_prefix }}.0.19"}
          lab_bmc_address: "{{ lab_prefix }}.0.119"
