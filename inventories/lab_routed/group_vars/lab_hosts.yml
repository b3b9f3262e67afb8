---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each host has one address, from its lab_zone and lab_number. Only the BMCs are in the management network.
ansible_host: "{{ lab_prefix }}.{{ lab_zone }}.{{ lab_number }}"
lab_addresses: "{{ {'zone' ~ lab_zone: pgha_addresses.public} }}"
lab_bmc_address: "{{ lab_prefix }}.2.1{{ lab_number }}"
pgha_addresses:
  public: "{{ lab_prefix }}.{{ lab_zone }}.{{ lab_number }}"
