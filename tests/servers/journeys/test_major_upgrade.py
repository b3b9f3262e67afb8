# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""example_vote or example_three goes from PostgreSQL 15 to 17, or from 17 to 18, under the application's load."""

import pytest
from ansible_collections.pgha.cluster.tests.support.clients.application import must_deploy_and_start
from ansible_collections.pgha.cluster.tests.support.operations import steps
from ansible_collections.pgha.cluster.tests.support.servers.lab import wait_until
from ansible_collections.pgha.cluster.tests.support.servers.setups import OLD_PACKAGES

FROM_15 = ("major_upgrade", "three_major")
pytestmark = pytest.mark.on(*FROM_15, "major_18")
SLOW_STOP = """
[Service]
ExecStop=
ExecStop=-/usr/bin/timeout 3 sh -c 'until [ -s /var/lib/postgresql/{old}/main/postmaster.pid ]; do sleep 0.02; done'
ExecStop=/usr/bin/pg_ctlcluster --skip-systemctl-redirect -m fast {old}-main stop
"""
"""systemd runs the stop command after PostgreSQL has exited. On a busy node it may find pg_upgrade's server."""
STALE = """
CREATE TABLE public.spellings AS SELECT g::text AS word FROM generate_series(1, 1000) AS g;
CREATE UNIQUE INDEX spellings_once ON public.spellings ((normalize(word)));
CREATE INDEX spellings_search ON public.spellings ((normalize(word, NFKC)))
"""
"""Each release has newer Unicode tables. The first index is rebuilt during the pause, and the second at the end."""
CRON_FOR_THE_BUILD = """set -e; cd /var/tmp
apt-get -qq download postgresql-17-cron && dpkg --extract postgresql-17-cron_*.deb cron
cp cron/usr/lib/postgresql/17/lib/pg_cron.so "$(/opt/pgsql/bin/pg_config --pkglibdir)"
cp cron/usr/share/postgresql/17/extension/* "$(/opt/pgsql/bin/pg_config --sharedir)/extension"
"""
"""17 is an own build, because Debian's 17.12 is newer than its 18.6, which cannot take it over."""
INVALID = "SELECT count(*) FROM pg_index WHERE NOT indisvalid"


@pytest.fixture(scope="module")
def old(cluster):
    return 17 if cluster.release == "forky" else 15


@pytest.fixture(scope="module")
def new(cluster):
    return 18 if cluster.release == "forky" else 17


def test_deploy(cluster, application, old, new):
    for server in cluster.servers():
        server.must(OLD_PACKAGES, timeout=300)
        if cluster.example.build:
            server.must(CRON_FOR_THE_BUILD, timeout=300)
    cluster.declare("version", {"postgresql_version": old})
    cluster.declare("pooler", {"pgha_pgbouncer": {"settings": {"pool_mode": "transaction"}}})
    must_deploy_and_start(application)
    cluster.declare("version", {"postgresql_version": new, "postgresql_prefix": ""})


@pytest.mark.on(*FROM_15)
def test_a_setting_that_17_lacks_is_refused_on_the_node_that_has_it(cluster, application):
    assert "subscription_reset" in cluster.playbooks.run("upgrade", pgha_confirm=cluster.cluster_name).errors
    cluster.playbooks.variables["pgha_accept"] = "subscription_reset"
    standby = cluster.other(cluster.primary())
    application.ask("ALTER SYSTEM SET vacuum_defer_cleanup_age = 0", standby)
    refused = cluster.playbooks.run("upgrade", pgha_confirm=cluster.cluster_name)
    application.ask("ALTER SYSTEM RESET vacuum_defer_cleanup_age", standby)
    assert "vacuum_defer_cleanup_age" in refused.errors, refused.output[-3000:]
    assert application.ask("SHOW server_version_num").startswith("15")


def test_an_interrupted_upgrade_is_rolled_back_behind_pgbouncer(cluster, application, old):
    with application.step("rollback") as run:
        assert cluster.playbooks.interrupted("upgrade", "Require every node", pgha_confirm=cluster.cluster_name)
        result = cluster.playbooks.run("upgrade", pgha_confirm=cluster.cluster_name)
        assert "The upgrade was rolled back" in result.errors, result.output[-3000:]
        run.primary_is(run.primary)
    assert application.ask("SHOW server_version_num").startswith(str(old))


def test_upgrade(cluster, application, old, new):
    drop_in = f"/etc/systemd/system/postgresql@{old}-main.service.d/slow.conf"
    assert cluster.primary().ssh(f"cat > {drop_in} && systemctl daemon-reload", stdin=SLOW_STOP.format(old=old)).rc == 0
    application.ask(STALE)
    with application.step("upgrade") as run, steps.without_pooled_errors(application, run.standby):
        output = cluster.playbooks.must("upgrade", pgha_confirm=cluster.cluster_name).output
        run.primary_is(run.primary)
    assert application.ask("SHOW server_version_num").startswith(str(new))
    assert application.ask("SELECT count(*) > 0 FROM pg_stats WHERE tablename = 'orders'") == "t"
    assert (
        "public.spellings_once in" in output and "public.spellings_search in" in output and "NOT REBUILT" not in output
    )
    for node in cluster.servers():
        wait_until(lambda node=node: application.ask(INVALID, node) == "0", 60, "every index is valid")
    application.ask("DROP TABLE public.spellings")
    assert f"Delete /var/lib/postgresql/{old}/main.pgha-v{old}" in output
    for server in cluster.servers():
        assert [name[:6] for name in server.must(f"ls {application.tablespace}").split()] == [f"PG_{new}_"]
    cluster.playbooks.variables.pop("pgha_accept", None)
    application.must_answer_as_before()


@pytest.mark.on(*FROM_15)
def test_the_subscription_is_copied_again_as_the_guide_says(application):
    application.ask_legacy(
        "TRUNCATE rates; ALTER SUBSCRIPTION rates ENABLE; ALTER SUBSCRIPTION rates REFRESH PUBLICATION"
    )
    application.office.must_deliver(application.ask_legacy)


def test_power_cut(application):
    steps.must_survive_power_cut(application)


def test_verify_backup(application):
    steps.must_not_interrupt(application, "verify_backup")


def test_nothing_is_lost_or_damaged(application):
    application.must_be_intact()
