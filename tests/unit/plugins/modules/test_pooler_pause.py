# SPDX-License-Identifier: GPL-3.0-or-later
"""The module pooler_pause: the order of its steps, and that the pools are always resumed."""

from types import SimpleNamespace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers
from ansible_collections.pgha.cluster.plugins.modules import pooler_pause

LOGIN = {"host": "p1", "port": 6432, "user": "admin", "password": "x", "optional": True, "upstream_port": 5000}


class World:
    """PostgreSQL and two poolers, of which p2 is down. The way to the new primary opens at the second attempt."""

    def __init__(self):
        self.steps = []
        self.poolers = Poolers([LOGIN, {**LOGIN, "host": "p2"}], self.connect, lambda host, _port: host == "p1")

    def connect(self, host="local", port=5432, **_login):
        if host == "p2":
            raise PghaError("down")
        if port == 5000:
            self.steps.append("probe")
            if self.steps.count("probe") == 1:
                raise PghaError("no primary yet")
        return SimpleNamespace(
            ask=lambda statement, **_options: self.steps.append(statement) or [(False, None)], close=lambda: None
        )

    def runner(self, rc):
        return lambda _argv, **_options: (
            self.steps.append("command") or SimpleNamespace(rc=rc, stdout="done\n", stderr="")
        )


@pytest.fixture(name="world")
def _world(monkeypatch):
    world = World()
    monkeypatch.setattr(f"{Poolers.__module__}.Session", world.connect)
    return world


def test_clients_wait_only_for_the_command_and_for_the_way_to_the_new_primary(world):
    assert pooler_pause.switch_over(world.poolers, {}, world.runner(0), ["switch"], 5) == ["done"]
    assert world.steps == ["SHOW CONFIG", "CHECKPOINT", "CHECKPOINT", "PAUSE", "command", "probe", "probe", "RESUME"]


def test_a_failed_command_resumes_the_pools(world):
    with pytest.raises(PghaError, match="switchover failed"):
        pooler_pause.switch_over(world.poolers, {}, world.runner(1), ["switch"], 5)
    assert world.steps[-1] == "RESUME"


def test_the_candidate_resumes_them_once_it_is_promoted(world):
    pooler_pause.resume_when_promoted(Poolers([LOGIN], world.connect), world.connect, 5)
    assert world.steps == ["SELECT pg_is_in_recovery()", "probe", "probe", "RESUME"]
