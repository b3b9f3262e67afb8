# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module _site leaves alone."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.postgres.instance import Instance
from ansible_collections.pgha.cluster.plugins.module_utils.runtime.site_state import Phase, SiteState
from ansible_collections.pgha.cluster.plugins.module_utils.site.config import Peer, SiteConfig
from ansible_collections.pgha.cluster.plugins.modules import _site


@pytest.fixture
def config(tmp_path):
    (tmp_path / "global").mkdir()
    (tmp_path / "global" / "pg_control").touch()
    return SiteConfig("b", "n1", ["n1"], Peer("cluster", "a"), Instance(str(tmp_path)), state_directory=str(tmp_path))


@pytest.mark.parametrize(
    ("phase", "state", "changed"),
    [
        (Phase.FOLLOWING, "following", False),
        (Phase.SUPERSEDED, "following", False),
        (Phase.COPYING, "following", True),
        (Phase.SUPERSEDED, "rebuilt", True),
        (Phase.FOLLOWING, "managed", True),
        (Phase.MANAGED, "managed", False),
    ],
)
def test_check_mode_and_a_deploy_do_not_touch_a_copy(config, phase, state, changed):
    config.store(SiteState(phase))
    assert _site.work({"state": state}, config, check=True)["changed"] is changed
    assert config.state().phase is phase
