---
# SPDX-License-Identifier: GPL-3.0-or-later
# One server. Whether the primary waits for it, or for another one, is not asked: only one standby has to have each commit.
- name: See the server follow
  when: not ansible_check_mode
  block:
    - name: Wait until the server follows the primary
      pgha.cluster.crm_info:
      register: __stack_pacemaker_followed
      until: __stack_pacemaker_followed.node_attributes[inventory_hostname]['postgresql-status'] | default('') in __stack_pacemaker_following
      retries: "{{ stack_pacemaker_wait_seconds }}"
      delay: 1
  rescue:
    - name: Say where to look
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} does not follow the primary after {{ stack_pacemaker_wait_seconds }} seconds. PostgreSQL's log there tells why.
          Where it waits for WAL that the primary has removed, copy all: rebuild_standby.yml -e pgha_target={{ inventory_hostname }} -e pgha_rebuild=clone
