# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's request for a start exists while systemd is asked, and is not left for another start to use."""

from __future__ import annotations

import contextlib
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.tests.unit.plugins.module_utils.agent.actions.test_postgres import HERE, Played


@pytest.mark.parametrize("rc", [0, 1])
def test_the_request_lasts_as_long_as_the_start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, rc: int) -> None:
    played, request, seen = Played(HERE), tmp_path / "start-request", []
    played.server.start_request = request

    def systemctl(*_words: str) -> Completed:
        seen.append(request.exists())
        return Completed(rc, "", "")

    monkeypatch.setattr(played.server, "systemctl", systemctl)
    with pytest.raises(PghaError) if rc else contextlib.nullcontext():
        played.effect.start()
    assert seen == [True]
    assert not request.exists()
