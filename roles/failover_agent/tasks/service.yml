---
# SPDX-License-Identifier: GPL-3.0-or-later
# Starting at boot is safe, because a new agent takes no action before it knows the peer's state. A restart causes no
# failover: PostgreSQL and the VIPs stay as they are, and the agent resumes from its state file.
- name: Start and enable pgha-agent
  pgha.cluster.daemon:
    name: pgha-agent.service
    files:
      - /usr/lib/pgha/current
      - "{{ __failover_agent_program }}"
      - "{{ __failover_agent_config_file }}"
      - "{{ __failover_agent_unit }}"
      - "{{ __failover_agent_tls }}"

# Only now: until its restart, the agent of that release ran from there.
- name: Remove the unversioned code of release 0.1.0
  ansible.builtin.file:
    path: /usr/lib/pgha/ansible_collections
    state: absent
  when: host_running is not defined or 'pgha-agent.service' in host_running.split()
