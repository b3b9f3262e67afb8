---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: Internal. The tasks that the pacemaker and drbd stacks share
    version_added: 0.2.0
    description:
      - Installs pgha-watch and the libraries of the resource agents. The roles C(stack_pacemaker) and C(stack_drbd) include it.
      - This role is not part of the public interface and may change in any release.
    options: {}
