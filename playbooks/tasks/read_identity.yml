---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the identity and the secrets of the host
  pgha.cluster._node:
    call: stacks.identity.read
    with:
      cluster: "{{ pgha_config.cluster_name }}"
      node: "{{ inventory_hostname in groups['pgha_database'] }}"
      password_file: "{{ postgresql_password_file | default(omit) }}"
  register: __pgha_installed
  no_log: true
