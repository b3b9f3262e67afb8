---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse to add or remove a node
  ansible.builtin.fail:
    msg: "The {{ pgha_config.stack }} stack has exactly two nodes, so none can be added or removed."
