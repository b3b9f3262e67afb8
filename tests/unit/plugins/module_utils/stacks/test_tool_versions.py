# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which versions are named as untested, and how a host's are found."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.model.versions import has, untested
from ansible_collections.pgha.cluster.plugins.module_utils.stacks import tool_versions
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.tool_versions import expected
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

POLICY = (PROJECT / "tests/fixtures/apt/policy-2.6.txt").read_text()


def host(installed="", policy=POLICY):
    def runner(argv, timeout):
        assert argv[0] == "dpkg-query" or policy is not None, "apt-cache is slow, and was not needed"
        return Completed(0, installed if argv[0] == "dpkg-query" else policy, "")

    return runner


def test_an_installed_version_counts_and_else_the_candidate():
    installed = "installed pgbackrest 2.61.0-1\n"
    assert expected(host(installed, None), ["pgbackrest"], pgdg=False) == {"pgbackrest": (2, 61, 0)}
    found = expected(host(), ["pgbackrest", "keepalived", "no-such-tool", "mail-transport-agent"], pgdg=False)
    assert list(found.values()) == [(2, 45), (2, 2, 7), (), ()]


def test_with_pgdg_only_its_own_candidate_counts():
    installed = "installed pgbackrest 2.45-1\n"
    assert expected(host(installed), ["pgbackrest"], pgdg=True) == {"pgbackrest": ()}
    added = POLICY.replace("Candidate: 2.45-1", "Candidate: 2.61.0-1.pgdg12+1")
    assert expected(host(installed, added), ["pgbackrest"], pgdg=True) == {"pgbackrest": (2, 61, 0)}


@pytest.mark.parametrize("postgresql", [0, 15, 18])
def test_the_ends_of_each_range_are_tested(postgresql):
    assert not list(untested(postgresql, {"pgbackrest": (2, 60, 3), "haproxy": (2, 6, 12), "pgbouncer": (1, 26, 1)}))


@pytest.mark.parametrize(
    ("postgresql", "tools", "start"),
    [
        (14, {}, "PostgreSQL 14 is untested: pgha.cluster supports 15 to 18."),
        (19, {}, "PostgreSQL 19 was tested only as a release candidate"),
        (20, {"pgbackrest": (2, 60)}, "PostgreSQL 20 is untested"),
        (18, {"haproxy": (3, 10, 1)}, "HAProxy 3.10.1 is untested: the tests of pgha.cluster cover 2.6 to 3.2."),
        (18, {"pgbackrest": ()}, "The version of pgBackRest is unknown"),
        (17, {"patroni": (3, 0, 2)}, "Patroni 3.0.2 is untested with PostgreSQL 17: use 4.0 or later."),
    ],
)
def test_each_other_version_gets_one_warning(postgresql, tools, start):
    (warning,) = untested(postgresql, tools)
    assert warning.startswith(start)


def test_a_role_gives_a_version_as_text_number_or_list():
    assert [has(version, "FAILOVER_SLOTS") for version in ("", "16", 16, "17", 18)] == [False] * 3 + [True] * 2
    assert [has(version, "PGBOUNCER_AUTH_DBNAME") for version in ([], [1, 19, 1], [1, 20, 0])] == [False, False, True]


def test_a_pgbackrest_that_could_not_archive_the_wal_is_refused(monkeypatch):
    monkeypatch.setattr(tool_versions, "expected", lambda *_, **__: {"pgbackrest": (2, 45)})
    monkeypatch.setattr(tool_versions.shutil, "which", lambda name: name)
    assert tool_versions.check(["pgbackrest"], 15) == {"warnings": []}
    with pytest.raises(PghaError, match="can neither archive nor back up PostgreSQL 18"):
        tool_versions.check(["pgbackrest"], 18)
