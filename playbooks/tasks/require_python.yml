---
# SPDX-License-Identifier: GPL-3.0-or-later
# Needs the fact subset python. Our modules would fail to import.
- name: Refuse a host whose Python is too old
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} has Python {{ ansible_facts['python']['version_info'][:2] | join('.') }}, and pgha.cluster needs 3.11 or newer, as in Debian 12
      and Ubuntu 24.04. Nothing was changed.
  when: ansible_facts['python']['version_info'] | default([3, 11]) < [3, 11]
