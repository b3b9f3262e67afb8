---
# SPDX-License-Identifier: GPL-3.0-or-later
argument_specs:
  main:
    short_description: The Pacemaker cluster resource manager
    description:
      - Installs Pacemaker with the tools that its resource agents need, and starts it. It configures no resources.
    options:
      pacemaker_enabled:
        description: Whether Pacemaker starts at boot.
        type: bool
        default: true
      pacemaker_environment:
        description: Settings in Pacemaker's environment file, by name.
        type: dict
        default: {}
      pacemaker_upholds:
        description: Units that systemd restarts, however they were stopped, while Pacemaker runs.
        type: list
        elements: str
        default: []
      pacemaker_waits_for:
        description: A command that must succeed before Pacemaker starts. It is retried every second, indefinitely.
        type: str
        default: ""
      pacemaker_before_stop:
        description: A command, with an absolute path, that runs for at most ten minutes before Pacemaker stops.
        type: str
        default: ""
      pacemaker_with_guard:
        description: The node runs pgha-guard, and needs no resident pgha-recall.
        type: bool
        default: false
        version_added: 0.4.0
