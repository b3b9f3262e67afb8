---
# SPDX-License-Identifier: GPL-3.0-or-later
# Starting at boot is safe, because a new agent takes no action before it knows the peer's state. A restart causes no
# failover: PostgreSQL and the VIPs stay as they are, and the agent resumes from its state file.
- name: Start and enable pgha-agent
  pgha.cluster.place:
    services:
      - name: pgha-agent.service
        files:
          - /usr/lib/pgha/current
          - "{{ __failover_agent_program }}"
          - "{{ __failover_agent_config_file }}"
          - "{{ __failover_agent_unit }}"
          - "{{ __failover_agent_tls }}"
