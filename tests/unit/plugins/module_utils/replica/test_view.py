# Copyright: (c) 2026, pgha.cluster contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the health routes and the status make of a replica's state, and the hosts that must not become one."""

import json
from dataclasses import asdict, replace

import pytest
from ansible_collections.pgha.cluster.plugins.module_utils.common.errors import PghaError
from ansible_collections.pgha.cluster.plugins.module_utils.model.replica import ReplicaView
from ansible_collections.pgha.cluster.plugins.module_utils.operations import identity, status
from ansible_collections.pgha.cluster.plugins.module_utils.replica.config import published
from ansible_collections.pgha.cluster.plugins.module_utils.replica.health import respond
from ansible_collections.pgha.cluster.plugins.module_utils.stacks.installed import Host
from ansible_collections.pgha.cluster.tests.support.operations.playbooks import PROJECT

STREAMING = ReplicaView("r1", True, True, "10.0.0.1", 2048, 0.4, detached_seconds=0)
DETACHED = replace(STREAMING, streaming=False, lag_bytes=None, detached_seconds=10)


@pytest.mark.parametrize(
    ("view", "target", "code"),
    [
        (STREAMING, "/read-replica", 200),
        (STREAMING, "/read-replica?lag=1kB", 503),
        (STREAMING, "/read-replica?lag=x", 400),
        (DETACHED, "/read-replica", 200),
        (DETACHED, "/read-replica?lag=1GB", 503),
        (replace(DETACHED, detached_seconds=301), "/read-replica", 503),
        (replace(DETACHED, detached_seconds=None), "/read-replica", 503),
        (replace(STREAMING, apply_delay_seconds=60), "/read-replica", 503),
        (replace(STREAMING, apply_delay_seconds=60), "/health", 200),
        *((STREAMING, path, 503) for path in ("/", "/primary", "/replica", "/read-only", "/async")),
    ],
)
def test_routes(view, target, code):
    assert respond("GET", target, view).status == code


@pytest.mark.parametrize("text", ["", "[]", json.dumps({**asdict(STREAMING), "at": -100})])
def test_a_stale_or_damaged_view_claims_nothing(tmp_path, text):
    (tmp_path / "view.json").write_text(text)
    assert published("r1", tmp_path / "view.json").state == "down"


@pytest.mark.parametrize(
    ("view", "row", "codes"),
    [
        (asdict(STREAMING), "r1 streaming 10.0.0.1 2 kB, 0.4 s -", []),
        ({}, "r1 down - - -", ["replica_down"]),
        (asdict(DETACHED), "r1 detached - - -", ["replica_not_streaming"]),
        (asdict(STREAMING) | {"lag_seconds": 900}, "r1 streaming 10.0.0.1 2 kB, 900.0 s -", ["replica_lagging"]),
        (
            asdict(STREAMING) | {"lag_seconds": 900, "apply_delay_seconds": 900},
            "r1 streaming 10.0.0.1 2 kB, 900.0 s 900 s",
            [],
        ),
    ],
)
def test_a_replica_only_ever_warns(view, row, codes):
    facts = json.loads((PROJECT / "tests/fixtures/status/pacemaker.json").read_text())
    result = status.report(facts["servers"], facts["expected"], replicas={"r1": view})
    report = result["report"]
    assert (report["state"], report["redundant"], report["problems"]) == ("ok", True, [])
    assert [one["code"] for one in report["findings"] if one["code"].startswith("replica_")] == codes
    assert row.split() in map(str.split, result["lines"])


def test_a_replica_cannot_become_a_node_without_its_removal(tmp_path):
    (tmp_path / "etc/pgha").mkdir(parents=True)
    (tmp_path / "etc/pgha/replica.json").write_text('{"cluster": "shop"}')
    with pytest.raises(PghaError, match="r1 is in pgha_database, but is a read replica of shop"):
        identity.refuse_another_identity({"r1": Host("shop", True, "pgpass", tmp_path).read()}, {})
