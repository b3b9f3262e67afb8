---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Internal. Package and platform tasks that all roles share
    version_added: 0.2.0
    description:
      - Warns if no test covers the platform of the host. The other roles import the remaining task files.
      - This role is not part of the public interface and may change in any release.
    options: {}
