---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the entry point empty_pgdata under its former name
  ansible.builtin.import_tasks: empty_pgdata.yml
