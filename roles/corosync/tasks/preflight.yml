---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Know the platform
  ansible.builtin.import_tasks: platform.yml

- name: Refuse a membership that corosync could not form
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
      Every server needs its own name and number (from 1), the same count of one to eight addresses, and a key of
      128 to 4096 characters; a vote host needs an address, a name for Ansible, and a heartbeat of 500 ms or more;
      the platform must be one that this role knows.
    quiet: true
