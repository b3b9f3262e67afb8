# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Status reports each change to something a safety rule depends on, and the deploy that it advises reverts them."""

import pytest
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster

pytestmark = [pytest.mark.on("pacemaker_changes"), pytest.mark.usefixtures("healed")]

CHANGES = {
    "rm /etc/postgresql/*/main/pgha-start-guard.conf": "pgha-start-guard.conf is missing or disabled",
    "sed -i /pgha-start-guard/d /var/lib/postgresql/*/main/postgresql.conf": "does not include the start guard",
    "systemctl stop pgha-guard": "pgha-guard.service is not running",
    "systemctl disable pgha-guard": "pgha-guard.service does not start at boot",
    "echo '# edited' >> /usr/lib/ocf/resource.d/pgha/pgsql": "/usr/lib/ocf/resource.d/pgha/pgsql has changed",
    "rm /etc/systemd/system/pacemaker.service.d/pgha-data.conf": "pgha-data.conf is missing",
    "chmod 644 /etc/corosync/authkey": "the mode or owner of /etc/corosync/authkey",
    "crm configure delete data-must-be-proven": "data-must-be-proven is missing",
    "crm_attribute --name no-quorum-policy --update ignore": "no-quorum-policy is ignore",
    "crm_attribute --name stonith-enabled --update false": "stonith-enabled is false",
}


def test_drift_is_reported_and_reverted(clients: Cluster) -> None:
    clients.wait_healthy()
    assert clients.status()["problems"] == []
    standby = clients.other(clients.primary())
    try:
        standby.must(" && ".join(CHANGES))
        report = clients.status()
        assert report["state"] == "degraded"
        assert [message for message in CHANGES.values() if message not in str(report)] == [], report
        assert "deploy.yml -e pgha_thorough=true" in str(report["next"])
    finally:
        deployed = clients.playbooks.run("deploy", pgha_thorough=True)
    assert deployed.rc == 0, deployed.output[-3000:]
    assert clients.status()["problems"] == []
