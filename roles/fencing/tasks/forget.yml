---
# SPDX-License-Identifier: GPL-3.0-or-later
# The former name of this entry point.
- name: Remove unused credentials
  ansible.builtin.import_tasks: remove_credentials.yml
