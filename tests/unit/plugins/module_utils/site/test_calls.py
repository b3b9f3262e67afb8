# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a playbook leaves alone on a node of a standby cluster."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase, SiteState
from ansible_collections.pgha.cluster.plugins.module_utils.site import calls
from ansible_collections.pgha.cluster.plugins.module_utils.site.config import Peer, SiteConfig
from ansible_collections.pgha.cluster.tests.support.local.module_process import run_call


@pytest.fixture
def config(tmp_path):
    (tmp_path / "global").mkdir()
    (tmp_path / "global" / "pg_control").touch()
    return SiteConfig("b", "n1", ["n1"], Peer("cluster", "a"), Instance(str(tmp_path)), state_directory=str(tmp_path))


@pytest.mark.parametrize(
    ("phase", "name", "arguments", "changed"),
    [
        (Phase.FOLLOWING, "follow", {}, False),
        (Phase.SUPERSEDED, "follow", {}, False),
        (Phase.COPYING, "follow", {}, True),
        (Phase.SUPERSEDED, "follow", {"rebuild": True}, True),
        (Phase.FOLLOWING, "manage", {}, True),
        (Phase.MANAGED, "manage", {}, False),
    ],
)
def test_check_mode_and_a_deploy_do_not_touch_a_copy(config, monkeypatch, *, phase, name, arguments, changed):
    monkeypatch.setattr(calls, "load", lambda: config)
    config.store(SiteState(phase))
    assert run_call(f"site.calls.{name}", arguments, check_mode=True)["changed"] is changed
    assert config.state().phase is phase
