---
# SPDX-License-Identifier: GPL-3.0-or-later
# Keeps the first state that a run has discovered on a node, for _status.yml to compare with.
- name: Remember the state that the playbook found
  ansible.builtin.set_fact:
    # Without the settings, because every later task copies all host variables.
    __pgha_found: >-
      {{ lookup('ansible.builtin.vars', 'stack_' ~ pgha_config.stack ~ '_discovered', default={})
      | dict2items | rejectattr('key', 'eq', 'settings') | items2dict }}
  when: __pgha_found is not defined and inventory_hostname in groups['pgha_database'] and not ansible_check_mode
