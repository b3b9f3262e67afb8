# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options shared by the modules that build the lab's boot images."""

from __future__ import annotations


class ModuleDocFragment:
    """The shared options. Each module documents its own overlay directories."""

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
