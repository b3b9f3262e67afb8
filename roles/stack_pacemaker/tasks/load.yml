---
# SPDX-License-Identifier: GPL-3.0-or-later
# Alias of reload_pending.yml, kept because it is a public entry point.
- name: Reload pending settings
  ansible.builtin.import_tasks: reload_pending.yml
