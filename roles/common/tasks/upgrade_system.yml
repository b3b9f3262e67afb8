---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs every update that needs no removal, keeps changed configuration files, and restarts no service.
- name: Install the updates of the operating system
  ansible.builtin.apt:
    upgrade: safe
    policy_rc_d: 101
    lock_timeout: 600
  environment:
    NEEDRESTART_SUSPEND: "1"
