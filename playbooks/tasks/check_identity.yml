---
# SPDX-License-Identifier: GPL-3.0-or-later
# On the controller, after read_identity.yml on `__pgha_asked`.
- name: Read the cluster secrets
  ansible.builtin.include_role:
    name: pgha.cluster.secrets
  vars:
    secrets_file: "{{ pgha_secrets_file }}"
    secrets_new_cluster: false
  when: pgha_secrets_file is file

- name: Compare the inventory and the secrets file with the hosts
  pgha.cluster._identity:
    path: "{{ pgha_secrets_file }}"
    hosts: "{{ __pgha_asked }}"
