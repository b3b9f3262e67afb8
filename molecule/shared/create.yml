---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Create the lab
  ansible.builtin.import_playbook: pgha.cluster.lab
  vars:
    lab_state: present
