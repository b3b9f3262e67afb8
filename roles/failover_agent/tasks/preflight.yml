---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Load the platform variables
  ansible.builtin.import_tasks: ../../common/tasks/platform_vars.yml

- name: Refuse an unsupported platform
  ansible.builtin.assert:
    that: __failover_agent_packages is defined
    fail_msg: "The failover_agent role has no package list for {{ ansible_facts['distribution'] }}."
    quiet: true

# S5: the agent refuses this too, but here the node is still unchanged.
- name: Refuse an unsafe configuration
  ansible.builtin.assert:
    that:
      - failover_agent_strict or failover_agent_fencing or failover_agent_etcd_members | length > 0
      - __failover_agent_elects or failover_agent_listen | length == failover_agent_peers | length
      - __failover_agent_elects or failover_agent_stack != 'vote' or failover_agent_relay | length == 2
      - not __failover_agent_elects or failover_agent_etcd_members | length > 0
    fail_msg: >-
      Without fencing or etcd, failover_agent_strict must be true. failover_agent_listen and failover_agent_peers must name the same
      networks. A pair on the vote stack needs failover_agent_relay, and failover_agent_nodes needs etcd.
    quiet: true
