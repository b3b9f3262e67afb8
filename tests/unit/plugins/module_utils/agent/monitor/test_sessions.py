# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the agent connects to the local PostgreSQL."""

import contextlib
from unittest.mock import Mock

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.agent.monitor.sessions import (
    connector,
)
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local import link as subject
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.local.link import code_of

from tests.support.fakes.server import INSTANCE, refusal, silence


def test_a_session_uses_the_agent_role(monkeypatch: pytest.MonkeyPatch) -> None:
    asked: dict[str, object] = {}
    monkeypatch.setattr(subject, "Session", lambda **parameters: asked.update(parameters))
    connector(INSTANCE)("pgha", "-c synchronous_commit=local")
    assert asked["host"] == "/var/run/postgresql"
    assert (asked["user"], asked["dbname"]) == ("pgha_agent", "pgha")
    assert asked["options"] == "-c synchronous_commit=local"


@pytest.mark.parametrize(
    ("error", "tried"),
    [
        (refusal(None, "remaining connection slots are reserved"), [None, "database", None]),
        (silence(), [None]),
    ],
)
def test_a_replication_connection_is_the_fallback_when_no_slot_is_free(
    monkeypatch: pytest.MonkeyPatch, error: PghaError, tried: list[str | None]
) -> None:
    asked: list[str | None] = []

    def session(replication: str | None = None, **_parameters: object) -> None:
        asked.append(replication)
        if replication is None:
            raise error

    monkeypatch.setattr(subject, "Session", session)
    with contextlib.nullcontext() if "database" in tried else pytest.raises(PghaError, match="does not respond"):
        connector(INSTANCE)()
    assert asked == tried


def test_a_server_that_has_just_started_gets_an_ordinary_session(monkeypatch: pytest.MonkeyPatch) -> None:
    replication, ordinary = Mock(), Mock()
    starting = refusal(None, "the database system is starting up")
    monkeypatch.setattr(subject, "Session", Mock(side_effect=[starting, replication, ordinary]))
    assert connector(INSTANCE)() is ordinary
    replication.close.assert_called_once_with()


def test_the_first_error_is_raised(monkeypatch: pytest.MonkeyPatch) -> None:
    message = iter([refusal("first"), refusal("second")])

    def session(**_parameters: object) -> None:
        raise next(message)

    monkeypatch.setattr(subject, "Session", session)
    with pytest.raises(PghaError) as refused:
        connector(INSTANCE)()
    assert code_of(refused.value) == "first"


def test_only_a_server_error_has_a_sqlstate() -> None:
    assert code_of(refusal("57P03")) == "57P03"
    assert code_of(refusal(None)) == ""
    assert code_of(silence()) == ""
    assert code_of(PghaError("anything")) == ""
