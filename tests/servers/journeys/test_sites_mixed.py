# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_vote and example_pacemaker as two sites under load: a drill, half a handover, and writes on both."""

import contextlib

import pytest
from ansible_collections.pgha.cluster.tests.support import guides
from ansible_collections.pgha.cluster.tests.support.operations.sites import (
    must_be_standby_cluster,
    must_follow,
    site_of,
)
from ansible_collections.pgha.cluster.tests.support.servers import health
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until

pytestmark = pytest.mark.on("sites_mixed")
TABLES = "SELECT string_agg(relname, ' ') FROM pg_class WHERE relname ~ '^only_'"


def test_deploy(sites):
    sites.must_deploy()
    must_follow(sites.standby, sites.primary)
    must_be_standby_cluster(sites.standby)
    sites.application.must_answer_as_before(sites.standby)


def test_a_drill_is_held_and_undone_while_production_writes(sites):
    standby = sites.standby
    with sites.traffic("drill") as traffic:
        copy = standby.lab[sites.must_drill(pgha_drill_hold="yes")["node"]]
        copy.must("cd / && runuser -u postgres -- psql -p 50432 -c 'CREATE TABLE only_drill ()'")
        assert "postgres" not in copy.must("ss -Hltnp")
        assert (health.code(copy, "/primary"), health.code(copy, "/replica")) == (503, 503)
        assert site_of(standby.other(copy))["streaming"]
        status = standby.status()
        assert "test_copy_held" in {one["code"] for one in status["findings"]} and not status["redundant"]
        assert "test copy of a drill" in sites.promote().output
        assert sites.must_drill()["returned_by"].startswith("rewind")
    traffic.check_guarantees(sites.primary.rows(traffic))
    must_follow(standby, sites.primary)
    must_be_standby_cluster(standby)
    assert standby.must_sql(copy, TABLES) == ""


def test_a_handover_that_dies_between_the_standby_and_the_primary_is_completed(sites):
    standby, primary = sites.standby, sites.primary.primary()
    released = sites.primary.other(primary)
    asked = "SELECT count(*) FROM pg_stat_activity WHERE application_name ~ '^pgha-release'"
    with sites.traffic("half") as traffic, contextlib.ExitStack() as fault:
        primary.must("systemctl kill --kill-whom=main --signal=STOP pgha-site")
        fault.callback(primary.must, "systemctl kill --kill-whom=main --signal=CONT pgha-site")
        with standby.playbooks.running("promote_cluster", pgha_confirm=standby.cluster_name, pgha_target="db1"):
            wait_until(lambda: sites.primary.sql(primary, asked) == "1", 600, "the primary is asked to stop")
        standby.lab["db1"].must("kill -9 $(cat /var/lib/pgha-site/job.lock)")
        wait_until(lambda: sites.primary.sql(primary, asked) == "0", 30, "the request is gone")
    traffic.check_guarantees(sites.primary.rows(traffic))
    assert site_of(released)["phase"] == "following"
    assert "promotion_incomplete" in sites.primary.finding_codes() & standby.finding_codes()
    sites.must_move("completed")
    sites.application.must_answer_as_before()
    sites.application.office.must_deliver(sites.application.ask_legacy)


def test_production_is_kept_after_the_other_site_was_promoted_behind_a_cut_link(sites):
    production, other = sites.primary, sites.standby
    # Its clients would otherwise go over to the other site.
    sites.application.stop()
    with contextlib.ExitStack() as link:
        for server in production.servers():
            for address in (address for peer in other.servers() for address in peer.addresses.values()):
                server.must(f"ip route add blackhole {address}")
                link.callback(server.must, f"ip route del blackhole {address}")
        sites.wait_cut_off()
        other.playbooks.must("promote_cluster", pgha_confirm=other.cluster_name, pgha_accept="source_down,data_loss")
        other.must_sql(other.primary(), "CREATE TABLE only_test AS SELECT 'given up'::text")
        production.must_sql(production.primary(), "CREATE TABLE only_production ()")
    for server in (*production.servers(), other.primary()):
        wait_until(lambda s=server: site_of(s).get("diverged"), 120, f"{server.name} has compared the sites")
    for cluster in (production, other):
        status = cluster.status()
        message = next(one["message"] for one in status["findings"] if one["code"] == "sites_diverged")
        print(message, status["next"], flush=True)
        assert f"only {production.cluster_name} has" in message and f"only {other.cluster_name} has" in message
        assert all(step.startswith("decide which site") for step in status["next"] if "rebuild_standby" in step)
    kept = production.playbooks.must(
        "promote_cluster", pgha_confirm=production.cluster_name, pgha_accept="peer_data_loss"
    )
    # The other site may have consumed the publisher's changes.
    assert "DISABLED: the subscription rates" in kept.output
    sites.application.office.resynchronise(sites.application.ask_legacy)
    assert {other.must_sql(server, TABLES) for server in other.servers()} == {"only_test"}
    sites.application.resume()
    other.playbooks.must("rebuild_standby")
    must_follow(other, production)
    must_be_standby_cluster(other)
    for server in other.servers():
        assert other.must_sql(server, TABLES) == "only_production"
        names = {"<time>": "*", "COPY orders": "COPY only_test", " shop": " postgres"}
        server.must(guides.example("runbooks/rebuild_standby.md", "--single", names))
        assert server.must("cat /var/lib/postgresql/orders.csv").strip() == "given up"


def test_nothing_is_lost_or_damaged(sites):
    sites.application.must_be_intact()
