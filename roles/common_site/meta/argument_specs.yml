---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Internal. The service that follows the source of a standby cluster
    version_added: 0.3.0
    description:
      - Installs pgha-site. The deploy includes it.
      - This role is not part of the public interface and may change in any release.
    options: {}
