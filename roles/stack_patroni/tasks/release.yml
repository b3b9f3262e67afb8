---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs on the primary. Patroni forgets a member when its session ends, so there is nothing to mark.
- name: Refuse a paused cluster
  ansible.builtin.import_tasks: refuse_paused.yml
