# SPDX-License-Identifier: GPL-3.0-or-later
"""The exporters, the rules and the dashboard, with a real Prometheus and Alertmanager on the witness."""

import json
import urllib.parse
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.local.listener import Listener
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("pacemaker_unattended"), pytest.mark.usefixtures("healed")]
ALERTING = "alerting: {alertmanagers: [{static_configs: [{targets: ['127.0.0.1:9093']}]}]}\n"
SERVICES = "prometheus prometheus-alertmanager"


def query(cluster: Cluster, expression: str) -> list[dict]:
    address = cluster.lab["vote1"].addresses["management"]
    url = f"http://{address}:9090/api/v1/query?{urllib.parse.urlencode({'query': expression})}"
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=20) as response:
        return json.load(response)["data"]["result"]


@pytest.fixture(name="receiver", scope="module")
def _receiver(clients: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Listener]:
    """Deploy the exporters and run both servers with the shipped files; yield the receiver of Alertmanager."""
    directory: Path = tmp_path_factory.mktemp("monitoring")
    witness = clients.lab["vote1"]
    with clients.deployed(pgha_monitoring=True), Listener(f"{clients.prefix}.2.1") as listener:
        clients.playbooks.must("monitoring_config", pgha_output_directory=str(directory))
        route = {"receiver": "test", "group_by": ["alertname"], "group_wait": "1s", "group_interval": "2s"}
        files = {
            "prometheus.yml": (directory / f"prometheus-{clients.cluster_name}.yml").read_text("utf-8") + ALERTING,
            "pgha-rules.yml": (directory / "pgha-rules.yml").read_text("utf-8"),
            "alertmanager.yml": json.dumps(
                {"route": route, "receivers": [{"name": "test", "webhook_configs": [{"url": listener.address}]}]}
            ),
        }
        witness.install(SERVICES)
        for name, text in files.items():
            assert witness.ssh(f"cat > /etc/prometheus/{name}", stdin=text).rc == 0
        witness.must("""echo 'ARGS="--cluster.listen-address="' > /etc/default/prometheus-alertmanager""")
        witness.must(f"systemctl restart {SERVICES}")
        wait_until(lambda: witness.ssh("promtool query instant http://127.0.0.1:9090 up").rc == 0, 60, "it is ready")
        yield listener
        witness.must(f"systemctl disable --now {SERVICES}")
    for server in clients.servers():
        assert server.ssh("pgrep -u prometheus").rc == 1, "an exporter still runs after pgha_monitoring: false"


def test_every_target_is_up_unprivileged_and_deployed_once(clients: Cluster, receiver: Listener) -> None:
    jobs = 4 if clients.stack.service == "pacemaker" else 3
    wait_until(
        lambda: len(query(clients, f'up{{cluster="{clients.cluster_name}"}} == 1')) == 2 * jobs, 60, "all are up"
    )
    assert len(query(clients, "pg_up == 1")) == 2
    if clients.stack.service == "pacemaker":
        assert (
            len(query(clients, "ha_cluster_scrape_success == 1"))
            == len(query(clients, "ha_cluster_scrape_success"))
            == 4
        )
    for server in clients.servers():
        assert server.must("pgrep -c -u prometheus -f '^/usr/bin/.*exporter'") == str(jobs - 1)
    again = clients.playbooks.must("deploy", pgha_thorough=True)
    assert not again.changed, again.changes
    assert not receiver.bodies


def test_a_power_cut_fires_an_alert_that_resolves(clients: Cluster, receiver: Listener) -> None:
    def seen(status: str) -> dict[str, dict]:
        alerts = [alert for body in receiver.bodies for alert in json.loads(body)["alerts"]]
        return {one["labels"]["alertname"]: one for one in alerts if one["status"] == status}

    clients.wait_healthy()
    wait_until(lambda: len(query(clients, "pgha_redundant == 1")) == 2, 60, "the state before the fault is known")
    old = clients.primary()
    # The BMC reports the fencing as done, and does not power the node on again.
    with faults.bmc_lying(old), faults.power_cut(old):
        expected = {"PghaNodeDown", "PghaNotRedundant", "PghaFailover"}
        wait_until(lambda: expected <= seen("firing").keys(), 180, f"{expected} fire")
    assert seen("firing")["PghaNodeDown"]["labels"]["node"] == old.name
    assert seen("firing")["PghaNotRedundant"]["annotations"]["runbook_url"].endswith("rebuild_standby.md")
    clients.wait_healthy(120)
    wait_until(lambda: {"PghaNodeDown", "PghaNotRedundant"} <= seen("resolved").keys(), 120, "they resolve")


@pytest.mark.usefixtures("receiver")
def test_every_query_of_the_dashboard_returns_data(clients: Cluster) -> None:
    dashboard = json.loads((PROJECT / "roles/monitoring/files/pgha-dashboard.json").read_text(encoding="utf-8"))
    expressions = [target["expr"] for panel in dashboard["panels"] for target in panel["targets"]]
    # This lab has no backups; tests/local/roles/monitoring/test_dashboard.py covers their panels.
    absent = ["pgha_backup_", "pgha_archive_"] + ([] if clients.stack.service == "pacemaker" else ["ha_cluster_"])
    wanted = [one for one in expressions if not any(prefix in one for prefix in absent)]
    assert len(wanted) > 10
    for expression in wanted:
        wait_until(lambda one=expression: query(clients, one.replace("$cluster", clients.cluster_name)), 60, expression)
    assert {one["metric"]["cluster"] for one in query(clients, 'up{job="pgha"}')} == {clients.cluster_name}
    assert query(clients, 'pg_stat_archiver_failed_count{job="pgha-postgres"}')
