# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Status reports each change to something a safety rule depends on, and the deploy that it advises reverts them."""

from __future__ import annotations

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.pacemaker.agent_hooks import AGENT, HOOKS, missing
from ansible_collections.pgha.cluster.tests.support.cluster import Cluster

pytestmark = [pytest.mark.scenarios("pacemaker"), pytest.mark.usefixtures("healed")]

CHANGES = {
    "rm /etc/postgresql/*/main/pgha-start-guard.conf": "pgha-start-guard.conf is missing or disabled",
    "sed -i /pgha-start-guard/d /var/lib/postgresql/*/main/postgresql.conf": "does not include the start guard",
    "systemctl stop pgha-watch": "pgha-watch.service is not running",
    "systemctl disable pgha-guard": "pgha-guard.service does not start at boot",
    "echo '# edited' >> /usr/local/sbin/pgha-pg-ctl": "/usr/local/sbin/pgha-pg-ctl has changed",
    "rm /etc/systemd/system/pacemaker.service.d/pgha-data.conf": "pgha-data.conf is missing",
    "chmod 644 /etc/corosync/authkey": "the mode or owner of /etc/corosync/authkey",
    "crm configure delete only-with-every-commit": "only-with-every-commit is missing",
    "crm_attribute --name no-quorum-policy --update ignore": "no-quorum-policy is ignore",
    "crm_attribute --name stonith-enabled --update false": "stonith-enabled is false",
}
UPDATES = (
    ("ocf-shellfuncs", "ocf-functions", "loads its library"),
    ("SU=runuser", "SU=/sbin/runuser", "calls runuser"),
    ("upper(sync_state)", "sync_state", "reads name, STATE and SYNC_STATE"),
    ("SELECT pg_create_physical", "select pg_create_physical", "creates slots"),
    ("$OCF_RESKEY_pgdata reload", "$OCF_RESKEY_pgdata kill HUP", "reloads through pgctl"),
    ("exec_with_retry 0 reload_conf", 'exec_sql "select pg_reload_conf()"', "drops the synchronous standby"),
    ("rep_mode.conf", "mode.conf", "keeps synchronous_standby_names"),
    ("touch $PGSQL_LOCK", "# touch $PGSQL_LOCK", "creates PGSQL.lock"),
    ("-data-status", "-data", "records data status"),
    ("        pre)\n", "        pre)\n            delete_xlog_location\n", "ignores pre-start"),
    ("start|stop)", "start|stop|other)", "ignores pre-start"),
    ("-ge 3", "-ge 2", "ignores pre-promote"),
)


def test_the_installed_resource_agent_has_every_hook_and_a_changed_one_has_not(clients: Cluster) -> None:
    text = clients.servers()[0].must(f"cat {AGENT}")
    assert not missing(text)
    assert len(missing("")) == len(HOOKS)
    for old, new, hook in UPDATES:
        assert any(one.what.startswith(hook) for one in missing(text.replace(old, new))), old


def test_drift_is_reported_and_reverted(clients: Cluster) -> None:
    clients.wait_healthy()
    assert clients.status()["problems"] == []
    standby = clients.other(clients.primary())
    standby.must(f"sed --in-place=.packaged 's/SELECT pg_create_physical/select pg_create_physical/' {AGENT}")
    try:
        standby.must(" && ".join(CHANGES))
        report = clients.status()
        assert report["state"] == "degraded"
        assert [
            message for message in (*CHANGES.values(), "no longer creates slots") if message not in str(report)
        ] == [], report
        assert "deploy.yml -e pgha_thorough=true" in str(report["next"])
    finally:
        deployed = clients.playbooks.run("deploy", pgha_thorough=True)
        standby.must(f"mv {AGENT}.packaged {AGENT}")
    assert deployed.rc == 0, deployed.output[-3000:]
    assert "[WARNING]: the resource agent ocf:heartbeat:pgsql no longer creates slots" in deployed.output
    assert clients.status()["problems"] == []
