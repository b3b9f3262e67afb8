---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse to remove a server
  ansible.builtin.fail:
    msg: "The stack {{ __stack_keepalived_input_stack }} has exactly two servers: none can be removed. To replace one, see the runbook add_standby."
