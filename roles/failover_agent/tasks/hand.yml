---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the entry point privileged_helper under its former name
  ansible.builtin.import_tasks: privileged_helper.yml
