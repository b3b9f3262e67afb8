---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Validate the Corosync variables
  ansible.builtin.assert:
    that:
      - __corosync_packages is defined
      - corosync_nodes | map(attribute='name') | unique | length == corosync_nodes | length
      - corosync_nodes | map(attribute='id') | unique | length == corosync_nodes | length
      - corosync_nodes | map(attribute='id') | min > 0
      - __corosync_links | length == 1
      - __corosync_links | first in range(1, 9)
      - corosync_key | length in range(128, 4097)
      - not (__corosync_has_qdevice | bool) or corosync_qdevice_delegate | length > 0
      - not (__corosync_has_qdevice | bool) or corosync_qdevice.host | default('') | length > 0
      - corosync_qdevice_heartbeat_ms | int >= 500
    fail_msg: >-
      Every node needs a unique name and ID (from 1) and the same number of addresses (one to eight). corosync_key needs
      128 to 4096 characters. A witness needs an address, an inventory name, and a heartbeat of at least 500 ms.
      The platform must be one that this role supports.
    quiet: true
