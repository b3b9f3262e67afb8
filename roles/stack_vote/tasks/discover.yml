---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the node state
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: discover
    public: false

# The source is cleared because every later task copies all host variables.
- name: Store the node state
  ansible.builtin.set_fact:
    stack_vote_discovered: "{{ __common_agent_info }}"
    __common_agent_info: {}  # noqa: var-naming[no-role-prefix]
