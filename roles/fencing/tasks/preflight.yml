---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Check that the packages of every fence agent are known
  ansible.builtin.assert:
    that: __fencing_agents is subset(__fencing_known.keys())
    fail_msg: >-
      Name the packages of {{ __fencing_agents | ansible.builtin.difference(__fencing_known.keys()) | join(', ') }}
      in fencing_packages.
    quiet: true

- name: Validate the fence devices
  ansible.builtin.import_tasks: devices.yml
