---
# SPDX-License-Identifier: GPL-3.0-or-later
# A static inventory like a production one, except that its addresses derive from lab_prefix (group_vars/all.yml), so that several
# labs can run side by side. DRBD needs kernel support, so the nodes are virtual machines. For real servers, copy
# inventories/example_drbd.
all:
  children:
    pgha_database:
      hosts:
        n1:
          lab_kind: machine
          lab_disks: [{name: data, megabytes: "{{ lab_disk_megabytes }}"}]
          pgha_disk: /dev/disk/by-id/lab-data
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
          lab_kind: machine
          lab_disks: [{name: data, megabytes: "{{ lab_disk_megabytes }}"}]
          pgha_disk: /dev/disk/by-id/lab-data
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
    pgha_vote:
      hosts:
        v1:
          # It is also the NFS client, which needs kernel support too.
          lab_kind: machine
          ansible_host: "{{ lab_prefix }}.2.19"
          pgha_addresses:
            public: "{{ lab_prefix }}.0.19"
            replication: "{{ lab_prefix }}.1.19"
            management: "{{ lab_prefix }}.2.19"
          # The witness is never fenced, but the lab can still cut its power.
          lab_bmc_address: "{{ lab_prefix }}.2.119"
