# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation shared by the modules that work on the local PostgreSQL."""

from __future__ import annotations


class ModuleDocFragment:
    """The options that locate it; ``MEMBER`` has those that name its node and cluster manager."""

    DOCUMENTATION = r"""
options:
  data_directory:
    description: The data directory.
    type: path
    required: true
  bin_directory:
    description: The directory of the PostgreSQL binaries.
    type: path
    required: true
  socket_directory:
    description: The directory of the server's socket.
    type: path
    default: /var/run/postgresql
  port:
    description: The server's port.
    type: int
    default: 5432
"""

    MEMBER = r"""
options:
  name:
    description: The name of this node in the cluster.
    type: str
    required: true
  manager:
    description: The cluster manager; V(agent) is pgha-agent.
    type: str
    choices: [pacemaker, agent, patroni]
    required: true
"""
