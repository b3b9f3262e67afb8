---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the entry point stop_service under its former name
  ansible.builtin.import_tasks: stop_service.yml
