# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy writes the timing keys that the agent of release 0.1.0 reads."""

from __future__ import annotations

from dataclasses import fields

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.pgha.cluster.plugins.filter.timeouts import agent_timing
from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Timing

RELEASED_KEYS = "fresh lonely silent lagging standby_drop offer ailing slow unreachable cut_off head_start stuck tail"


def test_every_standard_name_is_stored_under_its_released_key():
    assert " ".join(agent_timing({one.name: 1 for one in fields(Timing)})) == RELEASED_KEYS


def test_aliases_and_unknown_keys_are_kept():
    timing = {"lonely": 8, "standby_timeout": 8.0, "tail": 2, "typo": 1}
    assert agent_timing(timing) == {"lonely": 8, "tail": 2, "typo": 1}


def test_different_values_under_both_names_are_refused():
    with pytest.raises(AnsibleFilterError, match="timing sets fence_delay to 5 and its alias head_start to 4"):
        agent_timing({"head_start": 4, "fence_delay": 5})
