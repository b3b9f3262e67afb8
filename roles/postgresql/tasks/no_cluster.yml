---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the entry point disable_default_cluster under its former name
  ansible.builtin.import_tasks: disable_default_cluster.yml
