---
# SPDX-License-Identifier: GPL-3.0-or-later
# At boot, too: an agent that has just started does nothing before it knows what the other server has become. A restart
# moves nothing: PostgreSQL and the addresses stay as they are, and the agent goes on from its record.
- name: Run the agent, now and at boot
  pgha.cluster.daemon:
    name: pgha-agent.service
    files:
      - /usr/lib/pgha/current
      - "{{ __failover_agent_program }}"
      - "{{ __failover_agent_config_file }}"
      - "{{ __failover_agent_unit }}"

# Only now: until its restart, the agent of that release ran from there.
- name: Remove the unversioned code of release 0.1.0
  ansible.builtin.file:
    path: /usr/lib/pgha/ansible_collections
    state: absent
