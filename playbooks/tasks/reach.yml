---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gathers the platform facts, and refuses a Python that is too old. A node whose root disk hangs may accept the login and then never
# start Python. It gets no facts, as if it were unreachable.
- name: Reach the node
  block:
    - name: Gather platform facts
      pgha.cluster._node:
        call: common.system.platform_facts.read
      register: __pgha_platform
      timeout: 20

    - name: Gather those of another distribution
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution]
      timeout: 20
      when: not __pgha_platform.recognised | default(true)
  rescue:
    - name: Report any other failure
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}"
      when: ansible_failed_result.timedout is not defined
