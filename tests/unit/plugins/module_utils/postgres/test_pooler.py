# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""PgBouncer PAUSE and RESUME: no client is left waiting, whatever fails."""

from typing import Any

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.pooler import Poolers

LOGINS = [{"host": host, "port": 6432, "user": "pgha_pooler", "password": "x"} for host in ("p1", "p2")]


class Consoles:
    """Fake admin consoles that record every command and reject the configured ones."""

    def __init__(self, *refused: tuple[str, str]) -> None:
        self.refused = set(refused)
        self.said: list[tuple[str, str]] = []
        self.open = 0

    def __call__(self, *, dbname: str, host: str, **login: Any) -> Consoles.Console:
        assert dbname == "pgbouncer"
        if (host, "login") in self.refused:
            raise PghaError("no", said="password authentication failed")
        self.open += 1
        return Consoles.Console(self, host)

    class Console:
        def __init__(self, consoles: Consoles, host: str) -> None:
            self.all, self.host = consoles, host

        def ask(self, statement: str, values: tuple[Any, ...] = (), *, seconds: float = 5.0) -> list[Any]:
            assert 0 < seconds <= 5
            self.all.said.append((self.host, statement))
            if (self.host, statement) in self.all.refused:
                raise PghaError("no", said="no response within 5 seconds")
            return []

        def close(self) -> None:
            self.all.open -= 1


def test_all_pause_and_all_resume() -> None:
    consoles = Consoles()
    pools = Poolers(LOGINS, consoles)
    pools.checked()
    pools.pause()
    pools.resume()
    assert [statement for host, statement in consoles.said if host == "p2"] == ["SHOW CONFIG", "PAUSE", "RESUME"]
    assert consoles.open == 0


@pytest.mark.parametrize("host", ["p1", "p2"])
def test_a_pause_timeout_resumes_all_pools(host: str) -> None:
    consoles = Consoles((host, "PAUSE"))
    with pytest.raises(PghaError, match=f"PAUSE on {host} port 6432 failed or timed out"):
        Poolers(LOGINS, consoles).pause()
    assert consoles.said[-2:] == [("p1", "RESUME"), ("p2", "RESUME")]
    assert consoles.open == 0


def test_a_failed_login_is_reported_before_any_pause() -> None:
    consoles = Consoles(("p2", "login"))
    with pytest.raises(PghaError, match="Cannot log in to the PgBouncer admin console on p2 port 6432") as refused:
        Poolers(LOGINS, consoles).checked()
    assert "password authentication failed" in str(refused.value.said)
    assert [statement for _host, statement in consoles.said] == ["SHOW CONFIG"]


def test_an_unreachable_pool_does_not_block_resuming_the_others() -> None:
    consoles = Consoles(("p1", "login"), ("p2", "RESUME"))
    Poolers(LOGINS, consoles).resume()
    assert consoles.said == [("p2", "RESUME")]
