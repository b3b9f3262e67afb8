---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install what the agent needs
  ansible.builtin.import_tasks: ../../common/tasks/install_packages.yml
  vars:
    __common_packages: "{{ __failover_agent_packages }}"

# The second one is for whoever may ask the agent, such as a monitoring's user. Who is in the first one reads its secret.
- name: Make the agent's groups
  ansible.builtin.group:
    name: "{{ item }}"
    system: true
  loop: ["{{ __failover_agent_user }}", "{{ __failover_agent_readers }}"]
  register: __failover_agent_groups

# Without a password and without a home nobody logs in as it. A member of no group that may do anything: what it may do beside
# its own work is what sudo allows, word by word.
- name: Make the agent's user
  ansible.builtin.user:
    name: "{{ __failover_agent_user }}"
    group: "{{ __failover_agent_user }}"
    # A check makes no group, and a user that is there already cannot be in one that is not.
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
