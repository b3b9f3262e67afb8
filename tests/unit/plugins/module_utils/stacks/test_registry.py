# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice of the stack adapters."""

from dataclasses import asdict

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.model.advice import ADVICE
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.registry import STACKS


@pytest.mark.parametrize("name", STACKS)
def test_advice_names_no_command_of_another_stack(name: str) -> None:
    advice = str(asdict(ADVICE[name]))
    foreign = ("crm ", "stonith", "corosync", "pacemaker") if STACKS[name].capabilities.agent else ("pgha-agent",)
    assert not [word for word in foreign if word in advice]
