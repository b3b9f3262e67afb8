# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts a Pacemaker cluster under our resource agent. Nothing happens on a node where that is not installed."""

from __future__ import annotations

from ..common.calls import Result, acts
from ..common.runner import run
from ..ocf import operator
from . import resource_agent


@acts
def begin(*, new: bool, check_mode: bool) -> Result:
    """Begin a term on the primary of a new cluster, or on a running primary, unless a node already has one."""
    settings = operator.installed()
    change = operator.force if new else resource_agent.take_over
    return {"changed": settings is not None and change(settings, run, check=check_mode)}


@acts
def remove_former_helpers(*, check_mode: bool) -> Result:
    """Remove the files of the former resource agent."""
    return {"changed": operator.installed() is not None and resource_agent.remove_former_files(check=check_mode)}
