---
# SPDX-License-Identifier: GPL-3.0-or-later
# The privileges of the agent's user. A unit test compares the commands with those that the agent runs.
__failover_agent_sudo_user: pgha-agent
__failover_agent_role: pgha_agent
__failover_agent_database: pgha

__failover_agent_sudo_commands:
  - "/usr/bin/systemctl start --no-block {{ failover_agent_unit }}"
  - "/usr/bin/systemctl stop --no-block {{ failover_agent_unit }}"
  - "/usr/bin/systemctl kill -s SIGINT --kill-who main {{ failover_agent_unit }}"
  - "/usr/bin/systemctl kill -s SIGQUIT {{ failover_agent_unit }}"
  - "/usr/bin/systemctl kill -s SIGKILL {{ failover_agent_unit }}"
  - /usr/lib/pgha/pgha-agent-hand control
  - /usr/lib/pgha/pgha-agent-hand control wait
  - /usr/lib/pgha/pgha-agent-hand follow
  - /usr/lib/pgha/pgha-agent-hand limits
  - /usr/lib/pgha/pgha-agent-hand promote
  - /usr/lib/pgha/pgha-agent-hand kill
  - /usr/lib/pgha/pgha-agent-hand way
  - /usr/lib/pgha/pgha-agent-hand probe
  - /usr/lib/pgha/pgha-agent-hand expedite
  - /usr/lib/pgha/pgha-agent-hand sync on
  - /usr/lib/pgha/pgha-agent-hand sync off
  - /usr/lib/pgha/pgha-agent-hand fence off
  - /usr/lib/pgha/pgha-agent-hand fence on
  - /usr/lib/pgha/pgha-agent-hand fence status
  - /usr/lib/pgha/pgha-agent-hand fence ask

# For the role that configures PostgreSQL. A restart after a backend crash would bypass the agent. cluster_name is the
# default application_name in replication.
__failover_agent_postgresql_settings:
  restart_after_crash: false
  cluster_name: "{{ failover_agent_name }}"
__failover_agent_socket_users:
  - {role: "{{ __failover_agent_role }}", user: "{{ __failover_agent_sudo_user }}"}
