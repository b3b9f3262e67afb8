---
# SPDX-License-Identifier: GPL-3.0-or-later
# The former name of validate.yml.
- name: Validate the inventory
  ansible.builtin.import_playbook: validate.yml
