# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node begins."""

from unittest.mock import Mock

from ansible_collections.pgha.cluster.plugins.module_utils.agent.core.model import Action, Timing
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting import conduct
from ansible_collections.pgha.cluster.plugins.module_utils.agent.voting.duties import Duties
from ansible_collections.pgha.cluster.plugins.module_utils.quorum.model import Postgres


def test_a_switchover_is_not_begun_again_if_its_shutdown_ends_between_the_poll_and_the_decision(monkeypatch):
    monkeypatch.setattr(conduct, "switchover_blocker", lambda _view, _target: "")
    duties = Duties(Mock(timing=Timing()), Mock(), Mock(), pause=Mock(), events=Mock(), changed=Mock(), clock=lambda: 0)
    duties.switchover, duties.yielded = ("b", 60), True
    view = Mock(fresh={})
    view.o.own.postgres = Postgres.PRIMARY

    assert duties.perform(view, 0, rival="", problem="").action is Action.NOTHING
