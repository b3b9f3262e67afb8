---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Internal. A read replica
    version_added: 0.5.0
    description:
      - Installs PostgreSQL and pgha-replica. The deploy includes it.
      - This role is not part of the public interface and may change in any release.
    options: {}
