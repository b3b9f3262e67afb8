---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the fence device credentials
  pgha.cluster._node:
    call: fencing.credentials.install
    with:
      directory: "{{ fencing_directory }}"
      # A node gets no secret of a device that fences the node itself.
      devices: "{{ fencing_devices | rejectattr('server', 'eq', fencing_self) }}"
      ipmitool_agents: "{{ __fencing_ipmitool_agents }}"
      ipmitool: "{{ __fencing_ipmitool }}"
  no_log: true
  register: __fencing_credentials
