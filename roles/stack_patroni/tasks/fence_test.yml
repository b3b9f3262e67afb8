---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse a fence test
  ansible.builtin.fail:
    msg: The stack patroni has no fence devices. A primary that loses its lease demotes itself.
