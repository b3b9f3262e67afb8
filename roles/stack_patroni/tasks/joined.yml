---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends when this node streams from the primary, and some standby can take over.
- name: Wait while the standby catches up
  ansible.builtin.import_tasks: ../../common/tasks/catch_up.yml

- name: Wait until the node is a standby
  pgha.cluster.patroni_wait:
    until: standby
  when: not ansible_check_mode
