# SPDX-License-Identifier: GPL-3.0-or-later
"""``drill.yml``, and the HTML page of the status."""

import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.local import browser
from ansible_collections.pgha.cluster.tests.support.operations.drills import report_in
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PlaybookResult
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.cluster import Cluster
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = [pytest.mark.on("vote_unattended"), pytest.mark.usefixtures("healed")]
LEFT = "SELECT count(*) FROM pg_roles WHERE rolname = 'pgha_drill'"


def drill(cluster: Cluster, directory: Path, **variables: object) -> PlaybookResult:
    return cluster.playbooks.run(
        "drill", pgha_confirm=cluster.cluster_name, pgha_output_directory=str(directory), **variables
    )


@pytest.mark.on("drbd_faults", "vote_unattended")
def test_a_drill_with_every_fault_passes_and_restores_the_cluster(clients: Cluster, tmp_path: Path) -> None:
    clients.wait_healthy()
    wait_until(lambda: not clients.status()["failures"], 360, "the failed actions of earlier tests have expired")
    result = drill(clients, tmp_path)
    assert result.rc == 0, f"{result.errors}\n{result.output[-4000:]}"
    report = report_in(tmp_path)
    assert (report["passed"], report["lost"], report["acknowledged"] > 1000) == (True, 0, True)
    by_name = {one["fault"]: one for one in report["faults"]}
    hang = ["hang"] if clients.stack.reads_on_standbys else []  # A shared disk has no write probe.
    assert list(by_name) == ["switchover", "kill", *hang, "stall", "fence_standby", "fence_primary"]
    moved = {name for name, one in by_name.items() if one["primary_before"] != one["primary_after"]}
    assert {"switchover", "fence_primary"} <= moved <= {"switchover", "kill", "hang", "fence_primary"}
    assert by_name["stall"]["rto_seconds"] >= 1.9, "the stall had no effect"
    assert {"fencing", "promotion", "rejoin"} <= by_name["fence_primary"]["marks"].keys()
    page = browser.shown(next(tmp_path.glob("drill-*.html")))
    assert ("PASSED" in page["text"], page["plots"]) == (True, len(by_name))
    clients.wait_healthy()
    assert clients.must_sql(clients.primary(), LEFT) == "0"


def test_a_drill_measures_a_crash(clients: Cluster, tmp_path: Path) -> None:
    clients.wait_healthy()
    old = clients.primary()
    result = drill(clients, tmp_path, pgha_drill_faults="Kill", pgha_status_html=str(tmp_path / "status.html"))
    assert result.rc == 0, f"{result.errors}\n{result.output[-4000:]}"
    [fault] = report_in(tmp_path)["faults"]
    assert (fault["primary_before"], fault["primary_after"]) == (old.name, clients.other(old).name)
    assert (fault["rpo_commits"], fault["rto_seconds"] > 0.1) == (0, True)
    assert {"detection", "promotion", "rejoin"} <= fault["marks"].keys()
    assert "OK: healthy; redundant" in (tmp_path / "status.html").read_text(encoding="utf-8")


def test_a_drill_needs_the_name_of_a_healthy_cluster(clients: Cluster, tmp_path: Path) -> None:
    clients.wait_healthy()
    primary, since = clients.primary(), time.time()
    assert "was not confirmed" in clients.playbooks.run("drill").errors
    assert "was not confirmed" in clients.playbooks.run("drill", pgha_confirm="another").errors
    assert "6. Fence the primary" in clients.playbooks.must("drill", "--check").output
    with faults.bmc_blind(primary):
        refused = drill(clients, tmp_path, pgha_status_html=str(tmp_path / "status.html"))
    assert "The drill is refused: The cluster is degraded" in refused.errors
    assert f"fencing of {primary.name} is unsafe" in browser.shown(tmp_path / "status.html")["text"]
    assert (clients.must_sql(primary, LEFT), list(tmp_path.glob("drill-*"))) == ("0", [])
    assert not {"failover", "switchover"} & set(health.kinds(clients.other(primary), since))


@pytest.mark.parametrize("fault", ["stall", "fence_primary"])
def test_a_fault_undoes_itself_when_the_controller_is_lost(clients: Cluster, tmp_path: Path, fault: str) -> None:
    clients.wait_healthy()
    primary = clients.primary()
    variables = {
        "pgha_confirm": clients.cluster_name,
        "pgha_output_directory": str(tmp_path),
        "pgha_drill_faults": fault,
    }
    stalled = "until ps -o stat= -C postgres | grep -q T; do sleep 0.05; done"
    with clients.playbooks.running("drill", **variables):
        if fault == "stall":
            primary.must(stalled, timeout=180)
        else:
            wait_until(lambda: not primary.is_on(), 180, "the primary is off", pause=lambda _seconds: time.sleep(0.01))
    clients.wait_healthy(180)
    # A fenced primary that boots within the fence delay stays the primary, so only a stall has one outcome.
    assert fault != "stall" or clients.primary().name == primary.name
    # Only the scratch database is left, and its role expires.
    assert clients.must_sql(clients.primary(), f"{LEFT} AND rolvaliduntil < now() + interval '25 hours'") == "1"
    clients.must_sql(clients.primary(), "DROP DATABASE pgha_drill WITH (FORCE); DROP ROLE pgha_drill", timeout=60)


@pytest.mark.on("pacemaker_unattended")
def test_a_drill_fails_when_an_asynchronous_standby_lags(clients: Cluster, tmp_path: Path) -> None:
    with clients.reconfigured(pgha_replication_mode="async"), ThreadPoolExecutor() as pool:
        assert "-e pgha_accept=data_loss" in drill(clients, tmp_path).output
        old, since = clients.primary(), time.time()
        new = clients.other(old)
        running = pool.submit(drill, clients, tmp_path, pgha_drill_faults="kill,stall", pgha_accept="data_loss")
        tables = "SELECT to_regclass('observed') IS NOT NULL"
        wait_until(
            lambda: clients.sql(new, tables, "pgha_drill") == "t" or running.done(), 180, "the preflight is over"
        )
        with faults.slowed(new, "200 kbytes/second"):
            clients.sql(old, "SELECT pg_logical_emit_message(true, 'lag', repeat('x', 50000000))")
            wait_until(lambda: health.code(old, "/health") == 503 or running.done(), 120, "the primary is killed")
        result = running.result()
        assert result.rc != 0
        report = report_in(tmp_path)
        [fault] = report["faults"]
        assert (report["passed"], fault["rpo_commits"]) == (False, report["lost"])
        assert report["lost"] > 0, report
        assert "FAILED" in browser.shown(next(tmp_path.glob("drill-*.html")))["text"]
        # The drill has rebuilt the former primary, which did not rejoin by itself.
        assert any("in async mode" in one["text"] for one in health.events(old, since))
        assert "rejoin_started" not in health.kinds(old, since)
        clients.wait_healthy()
