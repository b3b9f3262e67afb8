---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

# A member that is left out would look like one that has lost its data.
- name: Require all members
  ansible.builtin.assert:
    that:
      - etcd_members | length is odd
      - inventory_hostname in etcd_members
      - etcd_members | list is subset(ansible_play_hosts)
    fail_msg: etcd_members must name an odd number of hosts of this play, among them {{ inventory_hostname }}.
    quiet: true
