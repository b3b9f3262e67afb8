---
# SPDX-License-Identifier: GPL-3.0-or-later
# Streaming is not enough: the next step may require a synchronous standby, and the read VIP moves last.
- name: Wait for the admission
  when: not ansible_check_mode
  block:
    - name: Wait until the primary has admitted the standby
      pgha.cluster.crm_info:
      register: __stack_pacemaker_standby_state
      until: __stack_pacemaker_standby_state.node_attributes[__stack_pacemaker_standby]['postgresql-status'] | default('') in __stack_pacemaker_settled_states
      retries: "{{ stack_pacemaker_wait_seconds }}"
      delay: 1
  rescue:
    - name: Report the timeout
      ansible.builtin.fail:
        msg: >-
          The primary has not admitted {{ __stack_pacemaker_standby }} as a standby within {{ stack_pacemaker_wait_seconds }} seconds.
          Run status.yml, and read "journalctl -u pgha-guard" on the primary. If you have changed pgha_replication_mode, run deploy.yml.

- name: Wait until Pacemaker is idle
  pgha.cluster.crm_node:
    name: "{{ __stack_pacemaker_standby }}"
    wait: "{{ stack_pacemaker_wait_seconds }}"
  when: not ansible_check_mode
