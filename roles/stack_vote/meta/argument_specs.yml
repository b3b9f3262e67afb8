---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: PostgreSQL managed by pgha-agent, with a witness host
    description:
      - Combines the base roles into a cluster of two nodes and a witness. Playbooks include it with C(tasks_from) set to an
        operation. It reads the C(pgha_*) variables of the inventory.
      - C(stack_keepalived_agent_port) and C(stack_keepalived_wait_seconds) also apply to this stack.
    options: {}
