---
# SPDX-License-Identifier: GPL-3.0-or-later
# Fails for an invalid device, or one whose secret would be exposed.
- name: Derive the fence resources from the devices
  ansible.builtin.set_fact:
    fencing_primitives: >-
      {{ fencing_devices | pgha.cluster.fence_primitives(fencing_directory, __fencing_ipmitool_agents) }}
