# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster's secrets are generated once, whichever controller deploys it."""

from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = pytest.mark.on("keepalived_faults")


@pytest.mark.parametrize("playbook", ["deploy", "reload"])
def test_a_controller_without_the_secrets_changes_nothing(clients: Cluster, tmp_path: Path, playbook: str) -> None:
    missing = tmp_path / "secrets.yml"
    refused = clients.playbooks.run(playbook, pgha_secrets_file=str(missing))
    assert refused.rc != 0
    assert f"{missing} is missing" in refused.output
    assert not refused.changed, refused.changes
    assert not missing.exists()
