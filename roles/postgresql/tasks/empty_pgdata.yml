---
# SPDX-License-Identifier: GPL-3.0-or-later
# For a node that is cloned later. The resource agent of Debian 13 reads PG_VERSION even to stop or probe, and fails without it;
# Pacemaker then fences the node every few seconds. Existing data is left unchanged.
- name: Create a placeholder data directory
  pgha.cluster._node:
    call: postgres.provision.create_placeholder
    with:
      path: "{{ postgresql_data_directory }}"
      version: "{{ postgresql_version }}"
