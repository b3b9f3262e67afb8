---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gathers the platform facts. A node whose root disk hangs may accept the login and then never start Python. It gets no facts, as if
# it were unreachable.
- name: Reach the node
  block:
    - name: Gather platform facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", distribution, python]
      timeout: 20
  rescue:
    - name: Report any other failure
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg }}"
      when: ansible_failed_result.timedout is not defined
