---
# SPDX-License-Identifier: GPL-3.0-or-later
# A third database node for the lab; passed as a second inventory after inventories/lab_pacemaker.
all:
  children:
    pgha_database:
      hosts:
        n3:
          ansible_host: "{{ pgha_addresses.management }}"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.13"
            replication: "{{ lab_prefix }}.1.13"
            management: "{{ lab_prefix }}.2.13"
          pgha_fence_devices:
            - name: fence-n3
              agent: fence_ipmilan
              level: 1
              options: "{{ lab_fence_options | combine({'ip': lab_prefix ~ '.2.113'}) }}"
              secrets:
                password: "{{ lab_fence_password }}"
