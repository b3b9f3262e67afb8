# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict of verify_data.yml."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.operations import verify_data

SOUND, DAMAGED = {"damage": [], "unchecked": []}, {"damage": ["bad checksum"], "unchecked": []}
SERVERS = [
    {"name": name, "postgres": {"role": role, "running": True}} for name, role in (("n1", "primary"), ("n2", "standby"))
]


def decide(**results):
    return verify_data.judge(SERVERS, results)


def test_every_running_node_is_checked():
    assert verify_data.check(SERVERS)["nodes"] == ["n1", "n2"]
    assert decide(n1=SOUND, n2=SOUND)["lines"] == ["n1: no damage found.", "n2: no damage found."]


@pytest.mark.parametrize(
    ("results", "step"),
    [
        ({"n1": SOUND, "n2": DAMAGED}, "rebuild_standby.yml -e pgha_target=n2 -e pgha_rebuild=clone"),
        ({"n1": DAMAGED, "n2": SOUND}, "switchover.yml -e pgha_target=n2; then rebuild_standby.yml -e pgha_target=n1"),
        ({"n1": DAMAGED, "n2": DAMAGED}, "no node has a sound copy"),
        ({"n1": SOUND, "n2": {"unreachable": True}}, "run this again"),
    ],
)
def test_anything_but_sound_copies_fails_with_the_next_step(results, step):
    with pytest.raises(PghaError) as failed:
        decide(**results)
    assert step in failed.value.next_step
