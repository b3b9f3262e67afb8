---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse to add or remove a server
  ansible.builtin.fail:
    msg: "The stack {{ __stack_drbd_input_stack }} has exactly two servers: none can be added or removed."
