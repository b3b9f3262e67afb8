---
# SPDX-License-Identifier: GPL-3.0-or-later
# Requires the sudo package, the agent's user and its code.
- name: Load the privileges of pgha-agent
  ansible.builtin.include_vars: privileges.yml

- name: Write the fence devices and sudo rules of the privileged helper
  pgha.cluster.place:
    files: "{{ __failover_agent_helper_files }}"
