---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the lab
  ansible.builtin.import_playbook: ../../tests/lab.yml
  vars:
    lab_state: present
