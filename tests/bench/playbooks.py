# SPDX-License-Identifier: GPL-3.0-or-later
"""How long the playbooks and the verbs of pgha take on `vote` with proxies and backups, beside the last release.

Each tree deploys a lab of its own, one after the other. PGHA_BENCH_RUNS is the number of runs of each command (3).
"""

import os
import tempfile
import time
from pathlib import Path

from ansible_collections.pgha.cluster.tests.bench import results
from ansible_collections.pgha.cluster.tests.bench.results import Figure
from ansible_collections.pgha.cluster.tests.support.operations import releases
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT
from ansible_collections.pgha.cluster.tests.support.servers.examples import BACKUPS, PROXIES, Example
from ansible_collections.pgha.cluster.tests.support.servers.provision import on_a_lab

SIZES = (2, 100)
VERBS = ("status", "check", "why", "switchover --yes")
NEW_VERBS = ("rebuild --how clone --yes", "failover --check")


def declare_databases(cluster, count):
    """Each has an owner, and a second user."""
    owners = [f"app{number}" for number in range(count)]
    users = [{"name": name + kind, "password": cluster.password} for name in owners for kind in ("", "_reader")]
    cluster.declare(
        "bench", {"pgha_users": users, "pgha_databases": [{"name": name, "owner": name} for name in owners]}
    )


def seconds_of(command, *arguments, **options):
    """Run it, and return the result and the time."""
    began = time.monotonic()
    return command(*arguments, **options), round(time.monotonic() - began, 2)


def one_round(cluster, number, verbs):
    """Yield the name and the time of each command."""

    def play(name, **variables):
        return seconds_of(cluster.playbooks.must, name, **variables)[1]

    since = cluster.must_sql(cluster.primary(), "SELECT now()")
    yield "`status`", play("status")
    yield "`switchover`", play("switchover")
    cluster.declare("change", {"pgha_postgresql_settings": {"work_mem": f"{5 + number}MB"}})
    yield "`reload`", play("reload")
    yield "`backup`", play("backup")
    yield "`find_transactions`", play("find_transactions", pgha_search_from=since)
    cluster.declare("change", {"pgha_postgresql_settings": {"work_mem": f"{50 + number}MB"}})
    yield "`deploy`, one setting changed", play("deploy")
    yield "`deploy`, nothing changed", play("deploy")
    for verb in verbs:
        answer, seconds = seconds_of(cluster.other(cluster.primary()).ssh, f"pgha {verb}", timeout=600)
        assert answer.rc == 0 or verb.split()[0] in ("check", "failover"), answer
        yield f"`pgha {verb.removesuffix(' --yes')}`", seconds


def measure(column, tree, runs):
    """Yield the figures of one tree."""
    example = Example("vote", "bplay", "10.222", additions=(PROXIES, BACKUPS), tree=tree)
    with on_a_lab(example) as cluster:
        if tree != PROJECT:
            cluster.playbooks = releases.playbooks_of(tree, cluster.inventory, cluster.playbooks.variables)
        for index, count in enumerate(SIZES):
            declare_databases(cluster, count)
            label = f"{column}, {count} databases"
            yield Figure("`deploy` that creates them", label, seconds_of(cluster.playbooks.must, "deploy")[1])
            for number in range(index * runs, (index + 1) * runs):
                verbs = VERBS + NEW_VERBS if tree == PROJECT else VERBS
                yield from (Figure(row, label, seconds) for row, seconds in one_round(cluster, number, verbs))


def main():
    """Measure both trees, and publish the table."""
    run, runs, figures = results.this_run(), int(os.environ.get("PGHA_BENCH_RUNS", "3")), []
    with tempfile.TemporaryDirectory() as directory:
        trees = {"Now": PROJECT, "0.4.0": releases.export(releases.RELEASE_0_4_0, Path(directory))}
        for column, tree in trees.items():
            for figure in measure(column, tree, runs):
                print(figure, flush=True)
                figures.append(figure)
    print(results.table(figures))
    results.publish("playbooks", run, figures)


if __name__ == "__main__":
    main()
