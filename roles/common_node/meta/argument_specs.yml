---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Internal. The services that run on the database nodes of every stack
    version_added: 0.2.0
    description:
      - Installs the command pgha, the health endpoints, the alerts and the automatic rejoin. The deploy includes it.
      - This role is not part of the public interface and may change in any release.
    options: {}
