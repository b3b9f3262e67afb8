---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the fence device credentials
  pgha.cluster.fence_credentials:
    directory: "{{ fencing_directory }}"
    files: "{{ fencing_devices | pgha.cluster.fence_files(fencing_directory, __fencing_ipmitool_agents, __fencing_ipmitool, fencing_self) }}"
  no_log: true
  register: __fencing_credentials
