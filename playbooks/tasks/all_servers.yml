---
# SPDX-License-Identifier: GPL-3.0-or-later
# Preconditions are checked on the controller, from the state of every node. --limit would exclude the controller, and so skip them.
- name: Refuse --limit
  ansible.builtin.assert:
    that: ansible_limit is not defined
    fail_msg: >-
      Run it without --limit, which would skip its safety checks. You need not exclude an unreachable node: only
      deploy.yml requires all nodes to be reachable.
    quiet: true
