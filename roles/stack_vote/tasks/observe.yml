---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the node status
  ansible.builtin.import_role:
    name: pgha.cluster.common_agent
    tasks_from: observe
    public: false

- name: Store the node status
  ansible.builtin.set_fact:
    stack_vote_observed: "{{ __common_agent_observed }}"
