---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Wait for the primary
  block:
    - name: Wait until one node is promoted
      pgha.cluster.crm_info:
      register: __stack_pacemaker_crm
      until: __stack_pacemaker_crm.promoted | length == 1
      retries: "{{ stack_pacemaker_wait_seconds }}"
      delay: 1
      run_once: true
  rescue:
    - name: Report the timeout
      ansible.builtin.fail:
        msg: >-
          Pacemaker promoted no node within {{ stack_pacemaker_wait_seconds }} seconds. Run the status playbook to see what blocks
          each node and how to fix it. Then run this playbook again.
