# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease on an admission, from the output of corosync-quorumtool over time."""

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.runner import Completed
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.cluster import Cluster
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.lease import Absence, Lease
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.settings import Settings
from ansible_collections.pgha.cluster.plugins.module_utils.ocf.store import Store
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

BOTH = (PROJECT / "tests/fixtures/corosync/3.1.7/quorum.txt").read_text()
ALONE = BOTH.replace("Nodes:            2", "Nodes:            1")
READINGS = {
    "b": Completed(0, BOTH, ""),
    "a": Completed(0, ALONE, ""),
    "A": Completed(0, ALONE.replace("1.8a", "1.92"), ""),
    "n": Completed(2, ALONE.replace("Yes", "No"), ""),
    "?": Completed(1, "", ""),
}
"""One letter a second: both nodes, alone, alone in a later ring, no quorum, no answer. A dot is no poll."""


def cluster(reading):
    return Cluster(lambda argv, **_options: Completed(0, "<cib/>", "") if argv[0] == "cibadmin" else READINGS[reading])


@pytest.fixture
def store(tmp_path):
    store = Store(Settings("n2", "", record_directory=str(tmp_path), run_directory=str(tmp_path)))
    store.renew_token()
    return store


@pytest.mark.parametrize(
    ("readings", "holds", "admitted"),
    [
        ("b??na", True, True),
        ("b......b", True, True),
        ("b.......b", True, False),
        ("b???????a", True, False),
        ("b????????", False, False),
        ("bnnn", False, False),
        ("bnnna", True, False),
    ],
)
def test_an_admission_needs_confirmations_without_a_gap(store, readings, holds, admitted):
    lease, results = Lease(store, 7, lambda: cluster(readings[now]).votes(), lambda: now), []
    for now in range(len(readings)):
        if readings[now] != ".":
            results.append((lease.renew(), store.token()))
    assert (results[-1][0], results[-1][1] == results[0][1]) == (holds, admitted)


@pytest.mark.parametrize(
    ("content", "now", "admitted"),
    [(None, 105, True), (None, 108, False), (None, 50, False), ("", 1, False), ("x", 1, False)],
)
def test_only_a_recent_confirmation_survives_a_restart(store, content, now, admitted):
    Lease(store, 7, cluster("b").votes, lambda: 100).renew()
    token = store.token()
    if content is not None:
        store.heartbeat.write_text(content)
    assert Lease(store, 7, cluster("b").votes, lambda: now).renew()
    assert (store.token() == token) is admitted


@pytest.mark.parametrize(
    ("readings", "seconds"),
    [("baa.a", 3), ("bbb", 0), ("nnn", 0), ("aa?aa", 1), ("aanaa", 1), ("aaAA", 1), ("a.......a", 0)],
)
def test_the_primary_counts_only_an_uninterrupted_absence_from_corosync(readings, seconds):
    absence = Absence(7)
    proven = [absence.observe(cluster(kind).view(), now, now) for now, kind in enumerate(readings) if kind != "."]
    assert proven[-1] == seconds
