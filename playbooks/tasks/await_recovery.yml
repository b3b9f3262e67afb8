---
# SPDX-License-Identifier: GPL-3.0-or-later
# Reads the status again until it shows no new problem, or until `__pgha_deadline`. For a play on the controller and the nodes.
- name: Read the status of the node again
  ansible.builtin.include_role:
    name: "pgha.cluster.stack_{{ pgha_config.stack }}"
    tasks_from: observe
  when: inventory_hostname != 'localhost' and ansible_facts['distribution'] is defined

- name: Build the status report
  ansible.builtin.import_tasks: build_status.yml
  when: inventory_hostname == 'localhost'

- name: Decide whether to wait longer
  ansible.builtin.set_fact:
    __pgha_again: "{{ hostvars['localhost'].pgha_status.harm | length > 0 and now().timestamp() < __pgha_deadline | float }}"
  run_once: true

- name: Wait for the new problems to end
  when: __pgha_again
  block:
    - name: Wait before the next poll
      ansible.builtin.wait_for:
        timeout: 2
      when: inventory_hostname == 'localhost'

    - name: Poll again
      ansible.builtin.include_tasks: await_recovery.yml
