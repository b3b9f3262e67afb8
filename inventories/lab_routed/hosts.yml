---
# SPDX-License-Identifier: GPL-3.0-or-later
# Each node and the witness in a subnet of its own, as in a cloud, with a proxy beside each node.
all:
  children:
    pgha_database:
      hosts:
        n1: {lab_zone: 10, lab_number: 11}
        n2: {lab_zone: 20, lab_number: 12}
      vars:
        pgha_fence_devices:
          - name: "fence-{{ inventory_hostname }}"
            agent: fence_ipmilan
            options: "{{ lab_fence_options | combine({'ip': lab_bmc_address}) }}"
            secrets:
              password: "{{ lab_fence_password }}"
    pgha_vote:
      hosts:
        v1: {lab_zone: 30, lab_number: 19}
    pgha_proxy:
      hosts:
        p1: {lab_zone: 10, lab_number: 21}
        p2: {lab_zone: 20, lab_number: 22}
    lab_hosts:
      children:
        pgha_database:
        pgha_vote:
        pgha_proxy:
