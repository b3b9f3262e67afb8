# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of pgha-agent as the module agent_info returns them, and as a node's facts hold them."""

from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import facts
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.crm_keys import crm_keys


def view_of(*arguments):
    """Return that of a running agent."""
    return crm_keys(facts.view_of(*arguments))


def stopped(*arguments):
    """Return that of a stopped agent."""
    return crm_keys(facts.stopped(*arguments))


def crm_of(*arguments):
    """Return the key ``crm`` of the facts of a node whose agent runs."""
    return {"report": facts.view_of(*arguments).as_data()}


def crm_of_stopped(*arguments):
    """Return that of a node whose agent is stopped."""
    return {"report": facts.stopped(*arguments).as_data()}


EMPTY = stopped("", {}, {}, "")
