---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the lab nodes
  hosts: pgha_database:pgha_vote
  gather_facts: false
  tasks:
    - name: Read the system UUID
      ansible.builtin.slurp:
        src: /sys/class/dmi/id/product_uuid
      register: __verify_identity

    - name: Read the GUID of the BMC
      ansible.builtin.command:
        argv:
          - ipmitool
          - -I
          - lanplus
          - -C
          - "3"
          - -H
          - "{{ (hostvars | pgha.cluster.lab_servers([inventory_hostname]))[0].bmc_address }}"
          - -U
          - admin
          - -f
          - "{{ lab_directory }}/bmc_password"
          - mc
          - guid
      delegate_to: localhost
      register: __verify_guid
      changed_when: false

    - name: Compare the two
      ansible.builtin.assert:
        that: (__verify_identity.content | b64decode | trim) in __verify_guid.stdout
        fail_msg: "The BMC of {{ inventory_hostname }} reports the UUID of another machine."
