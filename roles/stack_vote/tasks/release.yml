---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary. The node that leaves tells the other agents itself.
- name: Mark nothing
  ansible.builtin.meta: noop
