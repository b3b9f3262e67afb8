---
# SPDX-License-Identifier: GPL-3.0-or-later
# A static inventory like a production one, except that its addresses derive from lab_prefix (group_vars/all.yml), so that several
# labs can run side by side. For real servers, copy inventories/example_keepalived.
all:
  children:
    pgha_database:
      hosts:
        n1:
          ansible_host: "{{ lab_prefix }}.2.11"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.11"
            replication: "{{ lab_prefix }}.1.11"
            management: "{{ lab_prefix }}.2.11"
          pgha_fence_devices:
            - name: fence-n1
              agent: fence_ipmilan
              level: 1
              options: "{{ lab_fence_options | combine({'ip': lab_prefix ~ '.2.111'}) }}"
              secrets:
                password: "{{ lab_fence_password }}"
        n2:
          ansible_host: "{{ lab_prefix }}.2.12"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.12"
            replication: "{{ lab_prefix }}.1.12"
            management: "{{ lab_prefix }}.2.12"
          pgha_fence_devices:
            - name: fence-n2
              agent: fence_ipmilan
              level: 1
              options: "{{ lab_fence_options | combine({'ip': lab_prefix ~ '.2.112'}) }}"
              secrets:
                password: "{{ lab_fence_password }}"
    # No witness host: VRRP and the ping targets distinguish a failed node from a cut cable.
    pgha_vote:
      hosts: {}
