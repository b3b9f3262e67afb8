---
# SPDX-License-Identifier: GPL-3.0-or-later
# A static inventory like a production one, except that its addresses derive from lab_prefix (group_vars/all.yml), so that several
# labs can run side by side. For real servers, copy inventories/example_patroni.
all:
  children:
    pgha_database:
      hosts:
        n1: {lab_number: 11}
        n2: {lab_number: 12}
      vars: &addresses
        ansible_host: "{{ lab_prefix }}.2.{{ lab_number }}"
        pgha_addresses:
          public: "{{ lab_prefix }}.0.{{ lab_number }}"
          replication: "{{ lab_prefix }}.1.{{ lab_number }}"
          management: "{{ lab_prefix }}.2.{{ lab_number }}"
        # Nothing is fenced, but the lab can still cut a host's power.
        lab_bmc_address: "{{ lab_prefix }}.2.1{{ lab_number }}"
    pgha_vote:
      hosts:
        v1: {lab_number: 19}
      vars: *addresses
