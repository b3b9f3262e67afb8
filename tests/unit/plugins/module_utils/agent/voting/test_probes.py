# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a standby knows of its primary."""

from types import SimpleNamespace
from unittest.mock import Mock

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Timing
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting.probes import Probes
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Postgres


def test_the_hang_of_a_primary_does_not_count_against_its_successor():
    time, node = SimpleNamespace(now=0), Mock(row=SimpleNamespace(flushed=7, streaming=True))
    server = Mock(settings=Mock(hang_seconds=60))
    probes = Probes(Mock(timing=Timing()), node, server, silences=dict, runner=Mock(), clock=lambda: time.now)
    probes.sound = True

    def hangs_for(term):
        o = SimpleNamespace(own=SimpleNamespace(postgres=Postgres.STANDBY), config=SimpleNamespace(term=term))
        return probes.contact(o, probing=True).hangs_for

    hangs_for(5)
    # Its probe began then, and has not returned.
    probes._upstream._asked_at = 0
    for time.now in range(21):
        hangs_for(5)

    assert (hangs_for(5), hangs_for(6)) == (20, 0)
