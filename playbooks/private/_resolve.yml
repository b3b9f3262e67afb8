---
# SPDX-License-Identifier: GPL-3.0-or-later
# In place of validate.yml, for an operation that must work while an unrelated variable is wrong.
- name: Read the inventory
  hosts: [localhost, pgha_database]
  gather_facts: false
  vars_files: [../vars/cluster.yml]
  tasks:
    - name: Resolve the configuration
      pgha.cluster._resolve:
        validate: false
      register: pgha_config
