---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Refuse a witness
  ansible.builtin.fail:
    msg: "The keepalived stack uses VRRP and pgha_ping_targets, not a witness host. Remove the witness, or set pgha_stack: vote."
