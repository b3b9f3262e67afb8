---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Internal. The tasks that the keepalived and vote stacks share
    version_added: 0.2.0
    description:
      - Installs and operates PostgreSQL under pgha-agent. The roles C(stack_keepalived) and C(stack_vote) include it.
      - This role is not part of the public interface and may change in any release.
    options: {}
