---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: The cluster resource manager
    description:
      - Installs pacemaker with the tools that its agents call, mends a crm_attribute that misreads a promotion score of
        minus infinity, and starts pacemaker. What the cluster runs is configured elsewhere.
    options:
      pacemaker_enabled:
        description: Whether pacemaker starts at boot.
        type: bool
        default: true
      pacemaker_environment:
        description: Settings of pacemaker's environment file, name to value.
        type: dict
        default: {}
      pacemaker_upholds:
        description: Units that systemd starts again, whoever has stopped them, as long as pacemaker runs.
        type: list
        elements: str
        default: []
      pacemaker_waits_for:
        description: A command that has to succeed before pacemaker starts. It is tried every second, for as long as that takes.
        type: str
        default: ""
      pacemaker_before_stop:
        description: A command, with the full path of its program, that runs before pacemaker stops, for ten minutes at most.
        type: str
        default: ""
