---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Refuse an incomplete keepalived configuration
  ansible.builtin.assert:
    that:
      - __keepalived_packages is defined
      - keepalived_instances | length > 0
      - keepalived_address | length > 0
      - keepalived_interface | length > 0
      - keepalived_peers | length > 0
    fail_msg: >-
      Set keepalived_instances, keepalived_address, keepalived_interface and keepalived_peers. The role supports Debian 12 and 13.
    quiet: true
