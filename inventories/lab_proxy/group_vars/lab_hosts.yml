---
# SPDX-License-Identifier: GPL-3.0-or-later
# The addresses of each host end in its lab_number.
ansible_host: "{{ lab_addresses.management }}"
lab_addresses:
  public: "{{ lab_prefix }}.0.{{ lab_number }}"
  management: "{{ lab_prefix }}.2.{{ lab_number }}"
lab_bmc_address: "{{ lab_prefix }}.2.1{{ lab_number }}"
pgha_addresses:
  public: "{{ lab_addresses.public }}"
