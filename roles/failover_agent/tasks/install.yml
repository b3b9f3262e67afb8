---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the packages that pgha-agent needs
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __failover_agent_packages }}"

# The second group is for users who may query the agent, such as monitoring. Members of the first can read its secret.
- name: Create the groups of pgha-agent
  ansible.builtin.group:
    name: "{{ item }}"
    system: true
  loop: ["{{ __failover_agent_user }}", "{{ __failover_agent_readers }}"]
  register: __failover_agent_groups

# The user has no password, no home and no privileged group. Its only privileges are the exact commands in sudoers.
- name: Create the user of pgha-agent
  ansible.builtin.user:
    name: "{{ __failover_agent_user }}"
    group: "{{ __failover_agent_user }}"
    # Check mode creates no group, and an existing user cannot be added to a missing one.
    groups: "{{ omit if ansible_check_mode and __failover_agent_groups is changed else [__failover_agent_readers] }}"
    system: true
    home: /nonexistent
    create_home: false
    comment: pgha.cluster failover agent

- name: Install the code
  pgha.cluster.node_code:

- name: Install pgha-agent and its privileged helper
  pgha.cluster.place:
    files:
      - path: "{{ __failover_agent_program }}"
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-agent.j2') }}"
      - path: /usr/lib/pgha/pgha-agent-hand
        mode: "0755"
        content: "{{ lookup('ansible.builtin.template', 'pgha-agent-hand.j2') }}"
