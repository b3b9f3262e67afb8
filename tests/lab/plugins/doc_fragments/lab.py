# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options shared by the lab's modules."""

from __future__ import annotations


class ModuleDocFragment:
    """The options of a boot image, without its overlay directories; ``NAMED`` has those that select a lab."""

    DOCUMENTATION = r"""
options:
  release:
    description: Debian release.
    type: str
    required: true
  packages:
    description: Packages to install in addition to the minimal base system.
    type: list
    elements: str
    required: true
"""

    NAMED = r"""
options:
  name:
    description: Name of the lab. Up to 11 lower-case letters and digits, a letter first.
    type: str
    required: true
  root:
    description: The directory that holds a directory for each lab.
    type: path
    default: /var/lib/pgha-lab
"""
