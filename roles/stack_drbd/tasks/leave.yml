---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse to remove a node
  ansible.builtin.import_tasks: release.yml
