# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reports of pgha-agent as the module agent_info returns them."""

from ansible_collections.pgha.cluster.plugins.module_utils.agent.control import facts
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.crm_keys import crm_keys


def view_of(*arguments):
    """Return that of a running agent."""
    return crm_keys(facts.view_of(*arguments))


def stopped(*arguments):
    """Return that of a stopped agent."""
    return crm_keys(facts.stopped(*arguments))


EMPTY = stopped("", {}, {}, "")
