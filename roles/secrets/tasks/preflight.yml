---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that a secrets file is configured
  ansible.builtin.assert:
    that: secrets_file | length > 0
    fail_msg: "pgha_secrets_file is empty: set it to a path on the controller, such as <inventory>/group_vars/secrets.yml."
    quiet: true

# New secrets would lock the nodes out of each other, and the clients out of the nodes.
- name: Check that an existing cluster has its secrets file
  ansible.builtin.assert:
    that: secrets_new_cluster or secrets_file is file
    fail_msg: >-
      {{ secrets_file }} is missing on this controller. It holds the cluster's secrets, which are generated only once. Copy it from
      the controller that deployed the cluster, or rebuild it with recover_secrets.yml. Nothing was changed.
    quiet: true
