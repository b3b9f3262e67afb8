---
# SPDX-License-Identifier: GPL-3.0-or-later
# One primary and two standbys on a single network, behind two hosts that run all three proxies.
all:
  children:
    pgha_database:
      hosts:
        n1: {lab_number: 11}
        n2: {lab_number: 12}
        n3: {lab_number: 13}
      vars:
        pgha_fence_devices:
          - name: "fence-{{ inventory_hostname }}"
            agent: fence_ipmilan
            options: "{{ lab_fence_options | combine({'ip': lab_bmc_address}) }}"
            secrets:
              password: "{{ lab_fence_password }}"
    pgha_vote:
    pgha_proxy:
      hosts:
        p1: {lab_number: 21}
        p2: {lab_number: 22}
    lab_hosts:
      children:
        pgha_database:
        pgha_vote:
        pgha_proxy:
