---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy the node
  ansible.builtin.import_tasks: deploy.yml
