# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the module _promotion_check."""

from __future__ import annotations

from ansible_collections.pgha.cluster.plugins.modules import _promotion_check


def test_it_names_the_candidate_and_the_nodes_that_have_answered():
    site = {"phase": "following", "streaming": True, "received": 1}
    servers = [
        {"name": "n1", "stack": "vote"},
        {"name": "n2", "stack": "vote", "postgres": {"role": "standby"}, "vitals": {"site": site}},
    ]
    found = _promotion_check.decide({"servers": servers, "target": "", "preferred": "n1", "accept": ["node_down"]})
    assert (found["node"], found["reached"], found["halt"], found["changed"]) == ("n2", ["n2"], True, False)
