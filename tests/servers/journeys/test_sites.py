# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two sites of example_vote with backups, 30 ms apart, under load: there and back, and the loss of a site."""

import contextlib
import time

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.drill.history import Outcome
from ansible_collections.pgha.cluster.tests.support.failures import faults
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.operations.sites import (
    IDENTITY,
    must_be_standby_cluster,
    must_follow,
    site_of,
    stated_commit,
)
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.lab import must_stay, wait_until

pytestmark = pytest.mark.on("sites")
DIVERGED = "ls /var/lib/postgresql/*/main.pgha-diverged-*/"


def test_deploy(sites):
    sites.must_deploy(pgha_firewall=True)
    must_follow(sites.standby, sites.primary)
    must_be_standby_cluster(sites.standby)
    sites.application.must_have_status_ok()


def test_the_sites_are_30_ms_apart_and_the_stream_is_asynchronous_and_encrypted(sites):
    source = sites.primary.primary()
    average = sites.standby.servers()[0].must(f"ping -c 5 -i 0.2 -q {source.address}").split("/")[-3]
    assert float(average) >= 30
    senders = (
        "SELECT sync_state, ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE application_name ~ 'site'"
    )
    assert sites.primary.must_sql(source, senders).split() == ["async|t"] * 2
    assert "pgha_source_lag_seconds " in health.metrics(sites.standby.servers()[0])


def test_a_second_deploy_changes_nothing(sites):
    assert not sites.standby.playbooks.must("deploy", pgha_thorough=True).changes


def test_nothing_else_promotes_a_standby_cluster(sites):
    standby = sites.standby
    refused = standby.playbooks.run("failover", pgha_target="db1")
    assert refused.rc and "This is a standby cluster" in refused.output
    for command in ("pgha-agent init", "pgha failover --yes"):
        assert "standby cluster" in standby.servers()[0].ssh(command).stderr
    refused = standby.playbooks.run("deploy", pgha_standby_of={})
    assert refused.rc and "names no peer" in refused.output
    refused = sites.promote(pgha_accept="source_down,data_loss")
    assert refused.rc and "The source is not down" in refused.output
    assert sites.promote("--check").rc == 0
    assert set(standby.roles().values()) == {"standby"}


def test_it_follows_through_a_failover_of_the_source_while_one_of_its_nodes_is_off(sites):
    lost, other = sites.standby.servers()
    with faults.power_cut(lost):
        steps.must_survive_power_cut(sites.application)
        address = sites.primary.primary().address
        wait_until(lambda: (site := site_of(other)).get("streaming") and site["upstream"] == address, 120, "it streams")
        assert sites.standby.finding_codes() >= {"node_unreachable"}
    lost.wait_booted()
    must_follow(sites.standby, sites.primary)


def test_nodes_that_got_a_commit_which_the_source_has_lost_wait_for_the_operator(sites):
    source, followers = sites.primary, sites.standby.servers()
    rule = "table inet test { chain out { type filter hook output priority 0; ip daddr %s tcp sport 5432 drop; }; }"

    @contextlib.contextmanager
    def fault(primary):
        primary.must(f"echo '{rule % source.other(primary).addresses['replication']}' | nft -f -")
        source.must_sql(primary, "SET synchronous_commit = local; CREATE TABLE lost ()")
        with faults.power_cut(primary):
            yield

    steps.must_fail_over(sites.application, "ahead", fault)
    for server in followers:
        wait_until(lambda s=server: site_of(s).get("diverged"), 180, f"{server.name} waits")
        assert sites.standby.must_sql(server, "SELECT to_regclass('lost') IS NOT NULL") == "t"
    sites.standby.playbooks.must("rebuild_standby", pgha_accept="data_loss")
    assert all(server.must(DIVERGED) for server in followers)
    must_follow(sites.standby, source)
    for server in followers:
        assert sites.standby.must_sql(server, "SELECT to_regclass('lost') IS NULL") == "t"
    for server in (*followers, *source.servers()):
        server.must("rm -rf /var/lib/postgresql/*/main.pgha-diverged-*")


def test_there(sites):
    sites.must_move("there")
    assert sites.primary.status()["backup"]["label"]


def test_the_old_site_stays_a_standby_cluster_across_a_power_cut(sites):
    sites.must_stay_standby_cluster()


def test_and_back(sites):
    sites.must_move("back")


def test_an_interrupted_move_is_completed_by_the_next_run(sites):
    tasks = (
        "Stop PostgreSQL, and keep it stopped",
        "Show the result",
        "Rewind or clone the node",
        "Wait for pgha-backup",
    )
    sites.must_move("interrupted", tasks)


def test_a_lost_site_is_replaced_with_the_stated_commit_and_rewound_when_it_returns(sites):
    lost, application = sites.primary, sites.application
    directories = [server.must(IDENTITY) for server in lost.servers()]
    with sites.traffic("lost") as traffic, contextlib.ExitStack() as outage:
        # The link fails first, so that the lost site has commits of its own. The ledger has the last that arrive.
        application.stop()
        application.ask(
            "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'pgbench'"
        )
        for server in lost.servers():
            server.must(f"ip route add blackhole {sites.standby.prefix}.0.0/16")
        traffic.wait_writes(time.monotonic(), 60, "the lost site acknowledges commits alone")
        for server in lost.lab:
            outage.enter_context(faults.power_cut(server))
        sites.wait_cut_off()
        refused = sites.promote()
        assert refused.rc and "pgha_accept=source_down,data_loss" in refused.output
        assert sites.promote(pgha_accept="source_down").rc
        survivor = max(sites.standby.servers(), key=lambda server: site_of(server)["received"])
        stated = stated_commit(refused.output)
        assert sites.standby.must_sql(survivor, f"SELECT pg_xact_status('{stated}'::xid8)") == "committed"
        received = sites.standby.must_sql(
            survivor, f"SELECT number, xmin FROM written WHERE writer = '{traffic.name}' ORDER BY 1", "shop"
        )
        numbers, transactions = zip(*(map(int, line.split("|")) for line in received.splitlines()), strict=True)
        acknowledged = [one.number for one in traffic.ledger() if one.outcome is Outcome.ACKNOWLEDGED]
        promoted = sites.promote(pgha_accept="source_down,data_loss")
        assert promoted.rc == 0, promoted.errors
        assert stated_commit(promoted.output) == stated
        sites.swap()
        traffic.wait_writes(time.monotonic(), 120, "clients commit on the promoted cluster")
        returned = time.monotonic()
        outage.close()
        for server in lost.servers():
            wait_until(lambda s=server: site_of(s).get("phase") == "superseded", 120, f"{server.name} is superseded")
        must_stay(lambda: not any(lost.roles().values()), 10, "the returned site stays stopped")
        assert not [name for name in traffic.accepting_since(returned) if name.startswith(lost.name)]
    rows = sites.primary.rows(traffic)
    missing = sorted(set(acknowledged) - set(rows))
    assert missing and missing == [number for number in acknowledged if number > numbers[-1]]
    # The observers commit too, so the stated transaction is the ledger's last that arrived, or one just after it.
    assert transactions[-1] - 5 <= stated <= transactions[-1] + 5
    traffic.check_guarantees(rows, asynchronous=True)
    assert "rebuild_standby" in " ".join(lost.status()["next"])
    application.resume()
    lost.playbooks.must("rebuild_standby", pgha_accept="data_loss")
    must_follow(lost, sites.primary)
    must_be_standby_cluster(lost)
    assert [server.must(IDENTITY) for server in lost.servers()] == directories
    for server in lost.servers():
        assert server.must(DIVERGED)


def test_nothing_is_lost_or_damaged(sites):
    sites.application.must_be_intact()
